package io.flotilla.broker.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * A client's regular expression in RE2 syntax. {@link RegexWorkers} compiles through this class, because RE2/J has no limits of its own.
 * Immutable and thread-safe.
 */
public final class ClientRegex {
    static final int MAX_LENGTH = 8_192;

    private final Pattern pattern;

    private ClientRegex(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles an expression, in bounded time and memory.
     *
     * @throws IllegalArgumentException if it is malformed or too large; the message continues a sentence about the expression
     */
    public static ClientRegex compile(String regex) {
        if (regex.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("has " + regex.length() + " characters; the limit is " + MAX_LENGTH);
        }
        RegexScanner.measure(regex);
        try {
            return new ClientRegex(Pattern.compile(regex));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("is not a valid regular expression: " + e.getDescription(), e);
        } catch (StackOverflowError e) {
            // The compiler recurses, and shares no state that this could leave broken.
            throw new IllegalArgumentException("is nested too deeply", e);
        }
    }

    /** The most steps that {@link #matches} takes for a text. */
    public long steps(String text) {
        return (text.length() + 1L) * pattern.programSize();
    }

    /** Whether the whole text matches. Takes up to the text's length times the program's size, so call it off the event loops. */
    public boolean matches(String text) {
        return pattern.matches(text);
    }
}
