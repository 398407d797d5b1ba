package io.flotilla.broker.controller.budget;

import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataSize;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Admits what one request adds to the metadata. Each method throws {@link Refusal} if that does not fit, and never if nothing grows. */
@NullMarked
public interface Growth {
    /** For state that a cluster has had before, such as its backup. */
    Growth UNLIMITED = new Growth() {
        @Override
        public void admit(ConfigResource resource, Map<String, String> before, Map<String, String> after) {}

        @Override
        public void admit(MetadataSize.Kind kind, long bytes) {}
    };

    /** Admits a change of all that is set on a resource, which may be a new topic. */
    void admit(ConfigResource resource, Map<String, String> before, Map<String, String> after);

    /** Returns the heap that groups, transactional ids and schemas take on this broker. Ids are hashed, so others hold about as much. */
    default long storedStateBytes() {
        return 0;
    }

    /** Admits bytes of a kind that only administrators change. */
    void admit(MetadataSize.Kind kind, long bytes);
}
