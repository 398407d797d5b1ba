package io.flotilla.cli.output;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Writes on a thread of its own, so that something else can be done now and then while a pager takes nothing. */
public final class PatientOutput extends OutputStream {
    private static final long PATIENCE_MS = 500;

    private final OutputStream out;
    private final Runnable meanwhile;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "output");
        // It may hang in a write when the command is interrupted.
        thread.setDaemon(true);
        return thread;
    });

    /** @param meanwhile is run twice a second while a write lasts; what it throws ends the write for the caller */
    public PatientOutput(OutputStream out, Runnable meanwhile) {
        this.out = out;
        this.meanwhile = meanwhile;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Future<?> written = writer.submit(() -> {
            out.write(bytes, offset, length);
            return null;
        });
        while (true) {
            try {
                written.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                meanwhile.run();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause().getMessage(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    /** Leaves the stream below it open, as the process has but one standard output. */
    @Override
    public void close() {
        writer.shutdown();
    }
}
