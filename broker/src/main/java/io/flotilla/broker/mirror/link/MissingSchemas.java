package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.text.ShellWords;
import java.util.List;
import java.util.Optional;

/** Finds that a link copies records, but not the schemas that their ids name, to a cluster with a registry. */
final class MissingSchemas {
    private MissingSchemas() {}

    /** Returns a clause with the commands that add the schemas, given the link's pattern and the source's topics that match it. */
    static Optional<String> describe(
            MetadataImage image, String link, String pattern, SourceView source, List<String> matching) {
        TopicInfo local = image.topic(TopicNames.SCHEMAS);
        if (!source.names().contains(TopicNames.SCHEMAS)
                || !image.servesSchemas()
                || matching.contains(TopicNames.SCHEMAS)
                || (local != null && image.mirrors().topic(local.id()) != null)) {
            return Optional.empty();
        }
        return Optional.of("link leaves out the source's schemas, so this cluster's registry cannot decode the copied"
                + " records; add them with `flotilla mirror update " + link + " "
                + ShellWords.option("--topics", pattern + "|" + TopicNames.SCHEMAS) + "`");
    }
}
