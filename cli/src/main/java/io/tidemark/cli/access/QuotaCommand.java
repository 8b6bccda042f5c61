// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.SecurityAdmin;
import io.tidemark.security.Acls;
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
        description = "Limit the bytes per second that a user produces and fetches on each broker.",
        footer = {
            "",
            "Examples:",
            "  tidemark quota set --user alice --produce 10MB/s --consume 20MB/s",
            "  tidemark quota set --default --produce 1MB/s"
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

    /** The default quota has no user. */
    record Row(
            @Nullable String user,
            @Nullable Long producerByteRate,
            @Nullable Long consumerByteRate) {
        static Row of(Quota quota) {
            return new Row(
                    quota.getUser().isEmpty() ? null : quota.getUser(),
                    ifSet(quota.getProducerByteRate()),
                    ifSet(quota.getConsumerByteRate()));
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

        OneQuota(Session session) {
            super(session);
        }

        void apply(SecurityAdmin security, QuotaChange.Builder change, String verb) {
            if (isDefault == (user != null)) {
                throw CommandException.usage("pass either --user or --default");
            }
            String name = user == null ? "" : AccessNames.user(user);
            if (name.equals(Acls.WILDCARD)) {
                throw CommandException.usage("quotas have no wildcard; use --default");
            }
            security.alterQuotas(List.of(change.setUser(name).build()));
            Quota now = security.describeQuotas().stream()
                    .filter(quota -> quota.getUser().equals(name))
                    .findFirst()
                    .orElseGet(() -> Quota.newBuilder().setUser(name).build());
            print(Row.of(now), verb + (isDefault ? " the default quota." : " the quota of " + name + "."));
        }
    }

    @Command(name = "set", description = "Set one or both rates. A rate that is not given stays as it is.")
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

        SetQuota(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            if (produce == null && consume == null) {
                throw CommandException.usage("nothing to set: pass --produce or --consume");
            }
            QuotaChange.Builder change = QuotaChange.newBuilder();
            Optional.ofNullable(produce).ifPresent(change::setProducerByteRate);
            Optional.ofNullable(consume).ifPresent(change::setConsumerByteRate);
            apply(security, change, "Set");
        }
    }

    @Command(name = "delete", description = "Remove both rates. A user then has the default quota, if there is one.")
    static final class Delete extends OneQuota {
        Delete(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            apply(security, QuotaChange.newBuilder().setProducerByteRate(0).setConsumerByteRate(0), "Deleted");
        }
    }

    @Command(name = "list", description = "List the quotas, in bytes per second.")
    static final class ListQuotas extends AccessCommand {
        ListQuotas(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            List<Row> rows = security.describeQuotas().stream().map(Row::of).toList();
            Table table = new Table("USER", "PRODUCE-BYTES/S", "CONSUME-BYTES/S");
            rows.forEach(row -> table.row(
                    Objects.toString(row.user(), "(default)"),
                    Objects.toString(row.producerByteRate(), "-"),
                    Objects.toString(row.consumerByteRate(), "-")));
            print(Map.of("quotas", rows), table);
        }
    }
}
