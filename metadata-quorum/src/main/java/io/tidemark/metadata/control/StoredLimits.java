// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.config.Setting;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The limits on client connections and on the tier's traffic that an operator can change at run time.
 * Like the rates of replication throttles, they
 * are cluster configs, under Kafka's name for all brokers and with a prefix for one.
 */
public final class StoredLimits {
    public static final String TOTAL = "max.connections";
    public static final String PER_ADDRESS = "max.connections.per.ip";
    public static final String OVERRIDES = "max.connections.per.ip.overrides";
    public static final List<String> NAMES = List.of(TOTAL, PER_ADDRESS, OVERRIDES);

    public static final String COPY_RATE = "remote.log.manager.copy.max.bytes.per.second";
    public static final String FETCH_RATE = "remote.log.manager.fetch.max.bytes.per.second";
    public static final List<String> TIER_RATES = List.of(COPY_RATE, FETCH_RATE);

    /** The limits on connections in {@link #NAMES}, and the tier's rates. */
    public static final List<String> ALL = List.of(TOTAL, PER_ADDRESS, OVERRIDES, COPY_RATE, FETCH_RATE);

    public static final ValueType<Long> RATE_TYPE = ValueType.bytes(1, Long.MAX_VALUE);
    public static final ValueType<Long> TOTAL_TYPE = ValueType.number(1, Integer.MAX_VALUE);
    public static final ValueType<Long> PER_ADDRESS_TYPE = ValueType.number(0, Integer.MAX_VALUE);
    public static final ValueType<Map<String, Integer>> OVERRIDES_TYPE =
            ValueType.of("HOST:COUNT entries separated by commas", StoredLimits::parseOverrides);

    /** Kafka's protocol cannot describe a longer value. */
    private static final int VALUE_CHARS_MAX = Short.MAX_VALUE;

    private static final Pattern OF_BROKER = Pattern.compile("broker\\.(0|[1-9][0-9]{0,8})\\.(.*)");

    private StoredLimits() {}

    /** Whether a cluster config is a limit, of one broker or of all. */
    public static boolean isLimit(String configName) {
        return ALL.contains(limitOf(configName));
    }

    /** The feature level from which a limit can be stored. */
    private static int levelOf(String limit) {
        return TIER_RATES.contains(limit) ? FeatureLevel.TIER_RATES : FeatureLevel.CONNECTION_LIMITS;
    }

    /** A value as it is stored, which is without a unit. An invalid one is left to {@link #problem}. */
    public static String canonical(String configName, String value) {
        try {
            return TIER_RATES.contains(limitOf(configName))
                    ? String.valueOf(new Setting<>(configName, null, RATE_TYPE, "").parse(value.strip()))
                    : value.strip();
        } catch (IllegalArgumentException invalid) {
            return value.strip();
        }
    }

    private static String limitOf(String configName) {
        Matcher ofBroker = OF_BROKER.matcher(configName);
        return ofBroker.matches() ? ofBroker.group(2) : configName;
    }

    /** The name of the cluster config that sets a limit for one broker. */
    public static String configName(int brokerId, String limit) {
        return "broker." + brokerId + "." + limit;
    }

    /** The value that is stored for the broker, or else for all brokers; null if there is neither. */
    public static @Nullable String stored(Map<String, String> clusterConfigs, int brokerId, String limit) {
        String own = clusterConfigs.get(configName(brokerId, limit));
        return own == null ? clusterConfigs.get(limit) : own;
    }

    /** One line that says why a limit cannot be set, or with null removed; null if it can. */
    public static @Nullable String problem(ClusterImage image, String configName, @Nullable String value) {
        String limit = limitOf(configName);
        Matcher ofBroker = OF_BROKER.matcher(configName);
        if (image.featureLevel() < levelOf(limit)) {
            return "changing " + limit + " at run time needs feature level " + levelOf(limit)
                    + "; upgrade all nodes, then run 'tidemark features upgrade'";
        } else if (value == null) {
            return null;
        } else if (ofBroker.matches() && !image.brokers().containsKey(Integer.valueOf(ofBroker.group(1)))) {
            return "cannot set " + limit + " of broker " + ofBroker.group(1) + ": it is not registered";
        } else if (value.length() > VALUE_CHARS_MAX) {
            return limit + " must have at most " + VALUE_CHARS_MAX + " characters";
        }
        ValueType<?> type =
                switch (limit) {
                    case TOTAL -> TOTAL_TYPE;
                    case PER_ADDRESS -> PER_ADDRESS_TYPE;
                    case COPY_RATE, FETCH_RATE -> RATE_TYPE;
                    default -> OVERRIDES_TYPE.optional();
                };
        try {
            Object unused = new Setting<>(limit, null, type, "").parseCanonical(value);
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }

    /**
     * One line that says why these cluster configs would keep every client from a broker, whatever its own settings are; null if
     * they would not.
     */
    public static @Nullable String lockout(Map<String, String> clusterConfigs, Iterable<Integer> brokerIds) {
        return lockout(clusterConfigs, brokerIds, new TreeMap<>());
    }

    /** As above, for brokers with these settings of their own. A limit that is absent there is unknown, and counts as admitting. */
    public static @Nullable String lockout(
            Map<String, String> clusterConfigs, Iterable<Integer> brokerIds, Map<String, String> own) {
        boolean locksOut = refusesAll(clusterConfigs::get, own);
        for (int brokerId : brokerIds) {
            locksOut |= refusesAll(clusterConfigs, brokerId, own);
        }
        return locksOut
                ? PER_ADDRESS + "=0 needs " + OVERRIDES + " to admit some address; otherwise no client can connect."
                        + " A stored value replaces the one in a broker's file"
                : null;
    }

    /** Whether the stored limits, on top of one broker's own settings, admit no address. */
    public static boolean refusesAll(Map<String, String> clusterConfigs, int brokerId, Map<String, String> own) {
        return refusesAll(limit -> stored(clusterConfigs, brokerId, limit), own);
    }

    private static boolean refusesAll(Function<String, @Nullable String> stored, Map<String, String> own) {
        String perAddress = stored.apply(PER_ADDRESS);
        String overrides = stored.apply(OVERRIDES);
        if (perAddress == null && overrides == null) {
            return false;
        }
        perAddress = perAddress == null ? own.get(PER_ADDRESS) : perAddress;
        overrides = overrides == null ? own.get(OVERRIDES) : overrides;
        return perAddress != null
                && overrides != null
                && Long.parseLong(perAddress) == 0
                && parseOverrides(overrides).values().stream().allMatch(count -> count == 0);
    }

    /** The limits by host name or address; none for a blank text. */
    public static Map<String, Integer> parseOverrides(String text) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        if (text.isBlank()) {
            return limits;
        }
        for (String padded : text.split(",", -1)) {
            String entry = padded.strip();
            int colon = entry.lastIndexOf(':');
            if (!entry.matches("\\S+:\\d{1,10}") || Long.parseLong(entry.substring(colon + 1)) > Integer.MAX_VALUE) {
                throw new IllegalArgumentException(
                        "must be HOST:COUNT entries separated by commas, such as 10.0.0.7:200");
            }
            limits.put(entry.substring(0, colon), Integer.parseInt(entry.substring(colon + 1)));
        }
        return limits;
    }
}
