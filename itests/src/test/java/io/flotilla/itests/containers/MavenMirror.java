package io.flotilla.itests.containers;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Serves this build's local repository on loopback, without Flotilla's own artifacts: a new user's Maven needs no network. */
final class MavenMirror implements AutoCloseable {
    /** Surefire sets the property. */
    private static final Path REPOSITORY = Path.of(
                    System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"))
            .normalize();

    private final HttpServer server;

    MavenMirror() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", MavenMirror::serve);
        server.start();
    }

    /** A {@code settings.xml} that sends all downloads here. */
    String settings() {
        return """
                <settings><mirrors><mirror>
                  <id>loopback</id><mirrorOf>*</mirrorOf><url>http://127.0.0.1:%d</url>
                </mirror></mirrors></settings>
                """.formatted(server.getAddress().getPort());
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = REPOSITORY
                    .resolve(exchange.getRequestURI().getPath().substring(1))
                    .normalize();
            if (file.startsWith(REPOSITORY)
                    && !file.startsWith(REPOSITORY.resolve("io/flotilla"))
                    && Files.isRegularFile(file)) {
                // On a reused connection, each response would wait 40 ms for a delayed ACK.
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, Files.size(file));
                Files.copy(file, exchange.getResponseBody());
            } else {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NOT_FOUND, -1);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
