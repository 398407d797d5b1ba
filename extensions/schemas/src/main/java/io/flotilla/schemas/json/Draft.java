package io.flotilla.schemas.json;

import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import java.util.Set;

/** The versions of JSON Schema, oldest first. */
enum Draft {
    V4("draft-04"),
    V6("draft-06"),
    V7("draft-07"),
    V2019("draft/2019-09"),
    V2020("draft/2020-12");

    /** The keywords that can make a value invalid in some draft. Others, {@code format} among them, only describe it. */
    static final Set<String> ASSERTIONS =
            Set.of(("$ref $dynamicRef $recursiveRef type enum const allOf anyOf oneOf not if then else minimum maximum "
                            + "exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength pattern items prefixItems additionalItems unevaluatedItems "
                            + "minItems maxItems uniqueItems contains minContains maxContains properties patternProperties additionalProperties "
                            + "unevaluatedProperties propertyNames required minProperties maxProperties dependencies dependentRequired dependentSchemas")
                    .split(" "));

    private final String directory;

    Draft(String directory) {
        this.directory = directory;
    }

    /** The draft that a {@code $schema} names; draft 7 for any other text. */
    static Draft named(String uri) {
        for (Draft draft : values()) {
            if (uri.contains("://json-schema.org/" + draft.directory + "/")) {
                return draft;
            }
        }
        return V7;
    }

    Dialect dialect() {
        return switch (this) {
            case V4 -> Dialects.getDraft4();
            case V6 -> Dialects.getDraft6();
            case V7 -> Dialects.getDraft7();
            case V2019 -> Dialects.getDraft201909();
            case V2020 -> Dialects.getDraft202012();
        };
    }

    boolean asserts(String keyword) {
        return switch (keyword) {
            case "then", "else" -> asserts("if");
            case "exclusiveMinimum", "exclusiveMaximum" -> true;
            default -> ASSERTIONS.contains(keyword) && dialect().getKeywords().containsKey(keyword);
        };
    }

    boolean ignoresSiblingsOfRef() {
        return compareTo(V7) <= 0;
    }
}
