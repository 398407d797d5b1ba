package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the messages that clients send: PLAIN (RFC 4616), SCRAM (RFC 5802) and OAUTHBEARER (RFC 7628). Each parser is a pure function
 * that takes linear time, and either returns a message or throws {@link MalformedTokenException}.
 */
public final class SaslMessages {
    /** The longest PLAIN or SCRAM message. A connection keeps one between the steps of a login. */
    static final int MAX_BYTES = 4 << 10;

    /** The longest OAUTHBEARER message. */
    static final int MAX_BEARER_BYTES = 32 << 10;

    private static final String SEPARATOR = "\u0001";
    private static final Pattern NONCE = Pattern.compile("[\\x21-\\x7e]++");
    private static final Pattern EXTENSION = Pattern.compile("[A-Za-z]++=[^\\x00]*+");
    private static final Pattern BAD_NAME = Pattern.compile("\\x00|=(?!2C|3D)");
    private static final Pattern BEARER = Pattern.compile("auth=(?i:bearer) ++([\\w.~+/-]++=*+)");

    private SaslMessages() {}

    /** The only message of PLAIN; the authorization id is empty if the client sent none. */
    public record Plain(String authorizationId, String user, String password) {
        @Override
        public String toString() {
            return "Plain[" + user + "]";
        }
    }

    /**
     * The first message of SCRAM.
     *
     * @param header the GS2 header, which the final message must repeat
     * @param bare the rest, which the proof signs
     */
    public record ScramFirst(String header, String authorizationId, String user, String nonce, String bare) {}

    /**
     * The final message of SCRAM.
     *
     * @param header the decoded channel binding
     * @param proof valid base64
     * @param withoutProof the part that the proof signs
     */
    public record ScramFinal(String header, String nonce, String proof, String withoutProof) {
        @Override
        public String toString() {
            return "ScramFinal[" + nonce + "]";
        }
    }

    /** The only message of OAUTHBEARER, without its extensions. */
    public record Bearer(String authorizationId, String token) {
        @Override
        public String toString() {
            return "Bearer[" + authorizationId + "]";
        }
    }

    /** Parses {@code [authzid] NUL user NUL password}. */
    public static Plain plain(byte[] token) {
        String[] parts = text(token, MAX_BYTES).split("\0", -1);
        require(parts.length == 3, "a PLAIN message must have three parts");
        require(!parts[1].isEmpty(), "the user name is empty");
        require(!parts[2].isEmpty(), "the password is empty");
        return new Plain(parts[0], parts[1], parts[2]);
    }

    /** Parses {@code n,[a=authzid],n=user,r=nonce[,extensions]}. */
    public static ScramFirst scramFirst(byte[] token) {
        String text = text(token, MAX_BYTES);
        List<String> parts = List.of(text.split(",", -1));
        require(parts.size() >= 4, "the first SCRAM message must have a header, a user name and a nonce");
        String authorizationId = authorizationId(parts.get(0), parts.get(1));
        String user = name(attribute(parts.get(2), "n="));
        String nonce = nonce(parts.get(3));
        List<String> extensions = parts.subList(4, parts.size());
        checkExtensions(extensions);
        require(!extensions.contains("tokenauth=true"), "delegation tokens are not supported");
        int headerLength = parts.get(0).length() + parts.get(1).length() + 2;
        return new ScramFirst(
                text.substring(0, headerLength), authorizationId, user, nonce, text.substring(headerLength));
    }

    /** Parses {@code c=header,r=nonce[,extensions],p=proof}. */
    public static ScramFinal scramFinal(byte[] token) {
        String text = text(token, MAX_BYTES);
        List<String> parts = List.of(text.split(",", -1));
        require(parts.size() >= 3, "the final SCRAM message must have a channel binding, a nonce and a proof");
        String header = text(base64(attribute(parts.get(0), "c=")), MAX_BYTES);
        String nonce = nonce(parts.get(1));
        checkExtensions(parts.subList(2, parts.size() - 1));
        String proof = attribute(parts.getLast(), "p=");
        require(base64(proof).length > 0, "the proof is empty");
        return new ScramFinal(header, nonce, proof, text.substring(0, text.lastIndexOf(',')));
    }

    /** Parses {@code n,[a=authzid],^Aauth=Bearer token^A[extension^A]...^A}. */
    public static Bearer bearer(byte[] token) {
        String text = text(token, MAX_BEARER_BYTES);
        require(text.endsWith(SEPARATOR + SEPARATOR), "an OAUTHBEARER message must end in two separators");
        List<String> parts = List.of(text.substring(0, text.length() - 2).split(SEPARATOR, -1));
        String[] header = parts.get(0).split(",", -1);
        require(header.length == 3 && header[2].isEmpty(), "an OAUTHBEARER message must start with a GS2 header");
        List<String> pairs = parts.subList(1, parts.size());
        checkExtensions(pairs);
        List<String> auth =
                pairs.stream().filter(pair -> pair.startsWith("auth=")).toList();
        require(auth.size() == 1, "an OAUTHBEARER message must have one auth value");
        Matcher bearer = BEARER.matcher(auth.get(0));
        require(bearer.matches(), "the auth value must be a bearer token");
        return new Bearer(authorizationId(header[0], header[1]), bearer.group(1));
    }

    private static String text(byte[] bytes, int maxBytes) {
        require(bytes.length <= maxBytes, "the SASL message is longer than " + maxBytes + " bytes");
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new MalformedTokenException("the SASL message is not UTF-8");
        }
    }

    /** The flag y says that the client could bind to the channel, but has seen that this broker does not offer it. */
    private static String authorizationId(String bindingFlag, String part) {
        require(bindingFlag.equals("n") || bindingFlag.equals("y"), "channel binding is not supported");
        return part.isEmpty() ? "" : name(attribute(part, "a="));
    }

    private static String name(String escaped) {
        require(!escaped.isEmpty(), "the user name is empty");
        require(!BAD_NAME.matcher(escaped).find(), "the user name is not escaped correctly");
        return escaped.replace("=2C", ",").replace("=3D", "=");
    }

    private static String nonce(String part) {
        String nonce = attribute(part, "r=");
        require(NONCE.matcher(nonce).matches(), "the nonce must be printable ASCII");
        return nonce;
    }

    private static String attribute(String part, String prefix) {
        require(part.startsWith(prefix), "the attribute " + prefix + " is missing");
        return part.substring(prefix.length());
    }

    private static void checkExtensions(List<String> extensions) {
        require(extensions.stream().allMatch(EXTENSION.asMatchPredicate()), "an extension must be name=value");
    }

    private static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedTokenException("an attribute is not base64");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new MalformedTokenException(otherwise);
        }
    }
}
