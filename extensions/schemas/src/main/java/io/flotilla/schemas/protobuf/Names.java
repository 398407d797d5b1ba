package io.flotilla.schemas.protobuf;

/** The names that Protobuf derives from other names. */
final class Names {
    /** Each element keeps its full name, so a long package name would multiply. */
    private static final int MAX_FULL_NAME = 512;

    private Names() {}

    static String join(String scope, String name) {
        String full = scope.isEmpty() ? name : scope + "." + name;
        if (full.length() > MAX_FULL_NAME) {
            throw new Mistake("a full name may have at most " + MAX_FULL_NAME + " characters: " + full);
        }
        return full;
    }

    static String parent(String fullName) {
        return fullName.substring(0, Math.max(0, fullName.lastIndexOf('.')));
    }

    static String json(String field) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c != '_') {
                out.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
            }
        }
        return out.toString();
    }

    static String mapEntry(String field) {
        return json("_" + field) + "Entry";
    }
}
