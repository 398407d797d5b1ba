package io.flotilla.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Adds the end of what a failed test printed or logged to its failure, because Maven sends all output to files. JUnit registers it
 * for every test of a module that depends on this jar. Tests that run at the same time see each other's output.
 */
public final class OutputOnFailure
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(OutputOnFailure.class);
    private static final OutputTail TAIL = new OutputTail(8 << 10);

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!(System.out instanceof Copying)) {
            System.setOut(new Copying(System.out));
            System.setErr(new Copying(System.err));
        }
        beforeEach(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put("start", TAIL.position());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> {
            String output = TAIL.since(context.getStore(NAMESPACE).getOrDefault("start", Long.class, 0L));
            if (!output.isEmpty()) {
                failure.addSuppressed(new Output(output));
            }
        });
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }

    private static final class Output extends Exception {
        private static final long serialVersionUID = 1;

        Output(String text) {
            super("the test's last output; target/surefire-reports has all of it:\n" + text, null, false, false);
        }
    }

    private static final class Copying extends PrintStream {
        Copying(PrintStream target) {
            super(
                    new OutputStream() {
                        @Override
                        public void write(int value) {
                            write(new byte[] {(byte) value}, 0, 1);
                        }

                        @Override
                        public void write(byte[] bytes, int offset, int length) {
                            TAIL.append(bytes, offset, length);
                            target.write(bytes, offset, length);
                        }

                        @Override
                        public void flush() {
                            target.flush();
                        }
                    },
                    true,
                    UTF_8);
        }
    }
}
