// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Another thread has sent a response, and the next request is on the event loop before gRPC's report of that write. */
class FetchStreamRaceTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final List<String> events = new ArrayList<>();
    private final Call call = new Call();
    private final FetchStream<String, String> stream = new FetchStream<String, String>(
                    RequestContext.LOCAL,
                    (request, self) -> {
                        events.add("begin " + request);
                        self.reply(call::onNext).respond(request);
                        return () -> events.add("close " + request);
                    },
                    ClientQuotas.none().requests(),
                    call)
            .start();

    /** A call that is not ready from a write until its report. */
    private final class Call extends ServerCallStreamObserver<String> {
        private boolean isReady = true;
        private Runnable onReady = () -> {};

        void reportWrite() {
            isReady = true;
            onReady.run();
        }

        @Override
        public void onNext(String response) {
            isReady = false;
        }

        @Override
        public void onError(Throwable failure) {
            events.add("refused");
        }

        @Override
        public void onCompleted() {
            events.add("completed");
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnReadyThreshold(int bytes) {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnCloseHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Runs one task of the loop after the first fetch, and then those that it has queued. */
    private void afterFirst(Runnable task) {
        loop.submit(() -> {
                    stream.onNext("first");
                    task.run();
                })
                .syncUninterruptibly();
        loop.submit(() -> {}).syncUninterruptibly();
    }

    @Test
    void aRequestThatOvertakesTheReportIsServedAfterIt() {
        afterFirst(() -> {
            loop.execute(call::reportWrite);
            stream.onNext("second");
        });

        assertThat(events).containsExactly("begin first", "close first", "begin second");
    }

    @Test
    void aHalfCloseBehindThatRequestWaitsForItsResponse() {
        afterFirst(() -> {
            loop.execute(call::reportWrite);
            stream.onNext("second");
            stream.onCompleted();
        });
        loop.submit(call::reportWrite).syncUninterruptibly();

        assertThat(events).containsExactly("begin first", "close first", "begin second", "close second", "completed");
    }

    @Test
    void aRequestBehindAResponseThatIsReallyUnsentEndsTheStream() {
        afterFirst(() -> stream.onNext("second"));

        assertThat(events).containsExactly("begin first", "refused");
    }
}
