// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import com.google.protobuf.ByteString;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ErrorMessages;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Metadata commands, for threads that may block. */
final class Commands {
    private static final int TOPIC_ATTEMPTS = 100;
    private static final long TOPIC_PAUSE_MS = 50;

    private Commands() {}

    /** A request that the cluster or the store's content does not allow. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        final ErrorCode error;

        Refused(String reason) {
            this(ErrorCode.ERROR_CODE_INVALID_REQUEST, reason);
        }

        Refused(ErrorCode error, String reason) {
            super(reason);
            this.error = error;
        }
    }

    /** Returns once this broker's image shows the change. */
    static void submit(BrokerContext broker, ClusterCommand command) throws InterruptedException {
        CommandAnswer answer = await(broker.admin().submit(command));
        if (!answer.isOk()) {
            throw new Refused(answer.error(), ErrorMessages.of(answer.error(), answer.message()));
        }
    }

    static <T> T await(CompletionStage<T> stage) throws InterruptedException {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new Refused(ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR, String.valueOf(e.getCause()));
        }
    }

    /** The topic that a request names. It may just have been created through a broker whose image is newer. */
    static TopicImage topic(BrokerContext broker, ByteString id) throws InterruptedException {
        for (int attempt = 0; attempt < TOPIC_ATTEMPTS; attempt++) {
            TopicImage topic = broker.metadata().image().topics().get(Uuids.of(id));
            if (topic != null) {
                return topic;
            }
            Thread.sleep(TOPIC_PAUSE_MS);
        }
        throw new Refused(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, "no topic with id " + Uuids.of(id));
    }
}
