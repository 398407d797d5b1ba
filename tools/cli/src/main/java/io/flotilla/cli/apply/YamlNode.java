package io.flotilla.cli.apply;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A value of a parsed file. It takes a fifth of the memory of the library's node, which keeps its positions with the text around them. */
@NullMarked
sealed interface YamlNode {
    /** Where the value starts, from 1. */
    int line();

    /** It is plain if it has no quotes. */
    record Scalar(int line, String text, boolean plain) implements YamlNode {}

    /** An alias can make it contain itself, so never print or compare one. */
    record Sequence(int line, List<YamlNode> items) implements YamlNode {}

    /** Has keys and values in turn, and may contain itself too. */
    record Mapping(int line, List<YamlNode> keysAndValues) implements YamlNode {}
}
