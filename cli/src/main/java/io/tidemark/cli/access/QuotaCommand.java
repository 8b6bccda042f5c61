// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.SecurityAdmin;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tidemark quota}. */
@Command(
        name = "quota",
        description = "Limit the bytes per second and the request time of a user or a client id on each broker.",
        footer = {
            "",
            "Examples:",
            "  tidemark quota set --user alice --produce 10MB/s --consume 20MB/s",
            "  tidemark quota set --default --produce 1MB/s",
            "  tidemark quota set --user alice --client-id etl --request-percentage 50"
        })
public final class QuotaCommand {
    private QuotaCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new QuotaCommand())
                .addSubcommand(new SetQuota(session))
                .addSubcommand(new ListQuotas(session))
                .addSubcommand(new Delete(session));
    }

    /** The default user is null, as is the user of a client id that all users share. The default client id is empty. */
    record Row(
            @Nullable String user,
            @Nullable Long producerByteRate,
            @Nullable Long consumerByteRate,
            @Nullable Double requestPercentage,
            @Nullable String clientId,
            boolean allUsers) {
        static Row of(Quota quota) {
            return new Row(
                    quota.getUser().isEmpty() ? null : quota.getUser(),
                    ifSet(quota.getProducerByteRate()),
                    ifSet(quota.getConsumerByteRate()),
                    quota.getRequestPercentage() == 0 ? null : quota.getRequestPercentage(),
                    quota.hasClientId() ? quota.getClientId() : null,
                    quota.getAllUsers());
        }

        private static @Nullable Long ifSet(long rate) {
            return rate == 0 ? null : rate;
        }
    }

    abstract static class OneQuota extends AccessCommand {
        @Option(
                names = "--user",
                paramLabel = "NAME",
                description = "The user, whether it has a password, a certificate or a token.")
        private @Nullable String user;

        @Option(names = "--default", description = "Each user that has no rate of its own.")
        private boolean isDefault;

        @Option(
                names = "--client-id",
                paramLabel = "ID",
                description =
                        "Only clients with this client.id. Without --user or --default, all users share the rate.")
        private @Nullable String clientId;

        @Option(names = "--default-client-id", description = "Each client id that has no rate of its own.")
        private boolean isDefaultClient;

        OneQuota(Session session) {
            super(session);
        }

        QuotaEntity entity() {
            if ((isDefault && user != null) || (isDefaultClient && clientId != null)) {
                throw CommandException.usage(
                        "pass either --user or --default, and either --client-id or --default-client-id");
            }
            String name = user == null ? null : AccessNames.user(user);
            if (Acls.WILDCARD.equals(name)) {
                throw CommandException.usage("quotas have no wildcard; use --default");
            }
            if ("".equals(clientId)) {
                throw CommandException.usage("--client-id must not be empty; use --default-client-id");
            }
            QuotaEntity entity = new QuotaEntity(isDefault ? "" : name, isDefaultClient ? "" : clientId);
            if (entity.user() == null && entity.clientId() == null) {
                throw CommandException.usage("pass --user, --default, --client-id or --default-client-id");
            }
            return entity;
        }

        Quota stored(SecurityAdmin security) {
            QuotaEntity entity = entity();
            return security.describeAllQuotas().stream()
                    .filter(quota -> QuotaEntity.of(quota).equals(entity))
                    .findFirst()
                    .orElseGet(() -> entity.newQuota().build());
        }

        void apply(SecurityAdmin security, QuotaChange.Builder change, String verb) {
            security.alterQuotas(List.of(change.build()));
            String ofUser = isDefault ? "the default quota" : "the quota of " + change.getUser();
            print(
                    Row.of(stored(security)),
                    verb + " " + (change.hasClientId() ? "the quota of " + entity() : ofUser) + ".");
        }
    }

    @Command(name = "set", description = "Set rates. A rate that is not given stays as it is.")
    static final class SetQuota extends OneQuota {
        @Option(
                names = {"--produce", "--producer-byte-rate"},
                paramLabel = "RATE",
                converter = Units.ByteRate.class,
                description = "Limit for writes, such as 10MB/s; 0 removes it.")
        private @Nullable Long produce;

        @Option(
                names = {"--consume", "--consumer-byte-rate"},
                paramLabel = "RATE",
                converter = Units.ByteRate.class,
                description = "Limit for reads; 0 removes it.")
        private @Nullable Long consume;

        @Option(
                names = "--request-percentage",
                paramLabel = "PERCENT",
                description = "Limit for the time spent on requests, in percent of one thread; 0 removes it.")
        private @Nullable Double requestPercentage;

        SetQuota(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            if (produce == null && consume == null && requestPercentage == null) {
                throw CommandException.usage("nothing to set: pass --produce, --consume or --request-percentage");
            }
            QuotaChange.Builder change = entity().newChange();
            Optional.ofNullable(produce).ifPresent(change::setProducerByteRate);
            Optional.ofNullable(consume).ifPresent(change::setConsumerByteRate);
            Optional.ofNullable(requestPercentage).ifPresent(change::setRequestPercentage);
            apply(security, change, "Set");
        }
    }

    @Command(
            name = "delete",
            description = "Remove all rates. The next less specific quota then applies, if there is one.")
    static final class Delete extends OneQuota {
        Delete(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            QuotaChange.Builder change =
                    entity().newChange().setProducerByteRate(0).setConsumerByteRate(0);
            if (stored(security).getRequestPercentage() > 0) {
                change.setRequestPercentage(0);
            }
            apply(security, change, "Deleted");
        }
    }

    @Command(name = "list", description = "List the quotas.")
    static final class ListQuotas extends AccessCommand {
        ListQuotas(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            List<Row> rows = security.describeAllQuotas().stream().map(Row::of).toList();
            Table table = new Table("USER", "PRODUCE-BYTES/S", "CONSUME-BYTES/S", "REQUEST-%", "CLIENT-ID");
            rows.forEach(row -> table.row(
                    Objects.toString(row.user(), row.allUsers() ? "(all)" : "(default)"),
                    Objects.toString(row.producerByteRate(), "-"),
                    Objects.toString(row.consumerByteRate(), "-"),
                    Objects.toString(row.requestPercentage(), "-"),
                    "".equals(row.clientId()) ? "(default)" : Objects.toString(row.clientId(), "(all)")));
            print(Map.of("quotas", rows), table);
        }
    }
}
