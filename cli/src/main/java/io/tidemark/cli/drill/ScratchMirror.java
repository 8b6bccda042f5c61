// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.GracefulStop;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorLink;
import io.tidemark.wire.ReservedNames;
import java.util.Map;
import java.util.UUID;

/** The topic, group and link of a failover drill, which share a unique name. They are also deleted on Ctrl-C. */
final class ScratchMirror implements AutoCloseable {
    /** Other links do not copy a topic with such a name. */
    private final String name =
            ReservedNames.DRILL_PREFIX + UUID.randomUUID().toString().substring(24);

    private final Session session;
    private final ClientConfig source;
    private final ClientConfig target;
    private final GracefulStop onSignal;
    private boolean mayExist;

    ScratchMirror(Session session, ClientConfig source, ClientConfig target) {
        this.session = session;
        this.source = source;
        this.target = target;
        Thread owner = Thread.currentThread();
        // The owner cleans up, because its consumers must leave the group first.
        this.onSignal = new GracefulStop(owner::interrupt);
    }

    String name() {
        return name;
    }

    /** Creates the topic on the source, and a link for it with the settings of {@code model}. */
    void create(MirrorLink model, int partitions) {
        try (Admin from = session.clients().admin(source);
                Admin to = session.clients().admin(target)) {
            DescribeClusterResponse cluster = describeSource(from);
            if (!cluster.getClusterId().equals(model.getSourceClusterId())) {
                throw CommandException.failed("the source addresses lead to cluster " + cluster.getClusterId()
                        + ", not " + model.getSourceClusterId() + ": check --source");
            }
            session.terminal().news("setup: the scratch topic, group and link are named " + name);
            mayExist = true;
            from.createTopic(name, partitions, 0, Map.of("delete.grace.ms", "0"));
            to.mirrors()
                    .create(model.getSpec().toBuilder()
                            .setName(name)
                            .clearPrefix()
                            .clearTopics()
                            .addTopics(name)
                            .clearGroups()
                            .addGroups(name)
                            .clearExcludeTopics()
                            .clearExcludeGroups()
                            .setSkipGroups(false)
                            .clearSyncAcls()
                            .clearAccess()
                            .clearRedirectClients()
                            .build());
        }
    }

    private static DescribeClusterResponse describeSource(Admin from) {
        try {
            return from.describeCluster();
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED) {
                throw CommandException.failed(e.getMessage()
                        + "; give the source's credentials with --source-client-config-file or --source-cluster");
            }
            throw e;
        }
    }

    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            if (mayExist) {
                deleteFrom("target", target);
                deleteFrom("source", source);
            }
        } finally {
            onSignal.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void deleteFrom(String side, ClientConfig cluster) {
        try (Admin admin = session.clients().admin(cluster);
                GroupAdmin groups = session.clients().groups(cluster)) {
            delete("mirror", side, () -> {
                if (admin.mirrors().list().stream()
                        .anyMatch(mirror -> mirror.getLink().getSpec().getName().equals(name))) {
                    admin.mirrors().delete(name);
                }
            });
            delete("group", side, () -> groups.deleteGroup(name));
            delete("topic", side, () -> admin.deleteTopic(name));
        }
    }

    private void delete(String kind, String side, Runnable deletion) {
        try {
            deletion.run();
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_GROUP_NOT_FOUND
                    && e.code() != ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION) {
                session.terminal()
                        .warn(e.getMessage() + "; run 'tidemark " + kind + " delete " + name + "' on the " + side);
            }
        }
    }
}
