package io.flotilla.broker.regex;

import io.flotilla.broker.env.FairWorkers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/**
 * Compiles and matches clients' regular expressions on one thread of a pool. The worst expression takes a tenth of a second to compile
 * and more for each topic name, so clients take turns of bounded work. Thread-safe.
 */
public final class RegexWorkers {
    /** For one text. The largest expression on the longest topic name stays below it. */
    private static final long MAX_STEPS = 1 << 23;

    private static final long STEPS_PER_TURN = 1 << 20;
    private static final int MAX_WAITING = 1_024;

    private final FairWorkers workers;

    public RegexWorkers(Executor pool) {
        this.workers = new FairWorkers(pool, 1, MAX_WAITING);
    }

    /** Returns the turns of a principal at an address, whatever its number of connections. */
    public Client client(String principal, String address) {
        return new Client(address + " " + principal);
    }

    /**
     * One client's turns. The futures complete on any thread. They fail with {@link IllegalArgumentException} if the expression is
     * malformed or too costly, with a message that continues a sentence about it, and with {@link RejectedExecutionException} if too
     * many expressions wait.
     */
    public final class Client {
        private final String key;

        private Client(String key) {
            this.key = key;
        }

        /** Only compiles the expression. */
        public CompletableFuture<?> check(String regex) {
            return filter(regex, Collections.emptyIterator(), text -> true);
        }

        /** Finds the texts that match as a whole and are visible to the client. Cancelling the future stops the work. */
        public CompletableFuture<List<String>> filter(String regex, Iterator<String> texts, Predicate<String> visible) {
            Search search = new Search(key, regex, texts, visible);
            search.enqueue();
            return search.done;
        }
    }

    private final class Search {
        final CompletableFuture<List<String>> done = new CompletableFuture<>();
        private final List<String> found = new ArrayList<>();
        private final String client;
        private final String regex;
        private final Iterator<String> texts;
        private final Predicate<String> visible;

        Search(String client, String regex, Iterator<String> texts, Predicate<String> visible) {
            this.client = client;
            this.regex = regex;
            this.texts = texts;
            this.visible = visible;
        }

        void enqueue() {
            workers.execute(
                    client,
                    this::takeTurn,
                    () -> done.completeExceptionally(
                            new RejectedExecutionException("Too many regular expressions wait for this broker.")));
        }

        private void takeTurn() {
            if (done.isDone()) {
                return;
            }
            try {
                // Compiled for each turn: a program can take megabytes, too much to keep for every search that waits.
                matchSome(ClientRegex.compile(regex));
                if (texts.hasNext()) {
                    enqueue();
                } else {
                    done.complete(found);
                }
            } catch (RuntimeException | StackOverflowError e) {
                done.completeExceptionally(e);
            }
        }

        private void matchSome(ClientRegex pattern) {
            long spent = 0;
            while (spent < STEPS_PER_TURN && texts.hasNext()) {
                String text = texts.next();
                long steps = pattern.steps(text);
                if (steps > MAX_STEPS) {
                    throw new IllegalArgumentException(
                            "is too large for a name of " + text.length() + " characters; simplify it");
                }
                spent += steps;
                if (pattern.matches(text) && visible.test(text)) {
                    found.add(text);
                }
            }
        }
    }
}
