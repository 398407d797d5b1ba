package io.flotilla.cli.oauth;

import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.cli.local.PropertyFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** The tokens of a profile, in a file beside it that only the owner can read. The profile itself stays free of them, so users can share it. */
public final class TokenFile {
    /** A process can hold a file's lock only once. */
    private static final ReentrantLock IN_PROCESS = new ReentrantLock();

    private final Path file;
    private final Path lockFile;

    /**
     * @param client the issuer and client id that the tokens belong to
     * @param refreshToken empty if the issuer gave none
     */
    record Tokens(String client, BearerToken bearer, String refreshToken) {
        @Override
        public String toString() {
            return "tokens of " + client;
        }
    }

    interface Change<T> {
        T apply() throws IOException;
    }

    public TokenFile(Path profile) {
        this.file = profile.resolveSibling(profile.getFileName() + ".tokens");
        this.lockFile = profile.resolveSibling(profile.getFileName() + ".lock");
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** Returns nothing if the file is missing or corrupt; a new login cures both. */
    Optional<Tokens> read() {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() != 5) {
                return Optional.empty();
            }
            BearerToken bearer =
                    new BearerToken(lines.get(1), Instant.parse(lines.get(2)), Instant.parse(lines.get(3)));
            return Optional.of(new Tokens(lines.get(0), bearer, lines.get(4)));
        } catch (IOException | DateTimeParseException | OAuthException e) {
            return Optional.empty();
        }
    }

    void write(Tokens tokens) throws IOException {
        BearerToken bearer = tokens.bearer();
        PropertyFiles.writePrivate(
                file,
                "%s\n%s\n%s\n%s\n%s\n"
                        .formatted(
                                tokens.client(),
                                bearer.value(),
                                bearer.renewAt(),
                                bearer.expires(),
                                tokens.refreshToken()));
    }

    /** Runs a change while no other command does, since an issuer may accept each refresh token only once. */
    <T> T locked(Change<T> change) {
        IN_PROCESS.lock();
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            return change.apply();
        } catch (IOException e) {
            throw OAuthException.refused("Cannot update " + file + ": " + e);
        } finally {
            IN_PROCESS.unlock();
        }
    }

    /** Deletes the file, and returns what it held. */
    Optional<Tokens> take() {
        return locked(() -> {
            Optional<Tokens> tokens = read();
            Files.deleteIfExists(file);
            return tokens;
        });
    }

    /** Removes every trace of a login, for a profile that is deleted or replaced. */
    public void delete() throws IOException {
        if (exists()) {
            take();
        }
        Files.deleteIfExists(lockFile);
    }
}
