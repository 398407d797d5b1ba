package io.flotilla.broker.quota;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.quota.ConnectionRate.Admission;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;

/** Holds a client's first request until {@link ConnectionRate} admits the connection. Lives on the connection's loop. */
final class AdmittedConnection implements ConnectionHandler {
    private final ConnectionHandler handler;
    private final Function<String, Admission> admissionOfIp;
    /** More than one frame only if they arrived together with the connection's end. */
    private final Queue<ByteBuf> held = new ArrayDeque<>(1);

    private boolean admitted;
    private boolean serving;

    AdmittedConnection(ConnectionHandler handler, Function<String, Admission> admissionOfIp) {
        this.handler = handler;
        this.admissionOfIp = admissionOfIp;
    }

    @Override
    public void opened(Connection connection) {
        String remote = connection.remoteAddress();
        String ip =
                remote.substring(0, remote.lastIndexOf(':')).replace("[", "").replace("]", "");
        Admission admission = admissionOfIp.apply(ip);
        admitted = admission.admitted();
        serving = admitted && admission.delayMs() == 0;
        handler.opened(connection);
        if (!serving) {
            connection.loop().schedule(admitted ? () -> serve(connection) : connection::close, admission.delayMs());
        }
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (serving) {
            handler.frame(connection, frame);
            return;
        }
        connection.setReading(false);
        if (admitted) {
            held.add(frame);
        } else {
            frame.release();
        }
    }

    @Override
    public void writable(Connection connection) {
        handler.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        // A producer with acks=0 leaves as soon as it has sent its records.
        serve(connection);
        handler.closed(connection, why);
    }

    private void serve(Connection connection) {
        serving = admitted;
        if (!held.isEmpty()) {
            connection.setReading(true);
        }
        while (!held.isEmpty()) {
            handler.frame(connection, held.remove());
        }
    }
}
