package io.flotilla.registry.rules;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import java.util.stream.Stream;

/** Changes and enforces the modes of subjects and contexts. */
public final class Modes {
    private Modes() {}

    /** Sets a mode. An import may start among existing subjects only by force. */
    public static Mode set(Edit edit, Subject subject, Mode mode, boolean force, Capacity capacity) {
        RegistryState state = edit.state();
        requireNotMirrored(state);
        if (mode == Mode.IMPORT && !force && state.mode(subject) != Mode.IMPORT) {
            Stream<Subject> affected = subject.isContext() ? state.subjectsIn(subject.context()) : Stream.of(subject);
            if (affected.anyMatch(one -> state.latest(one, false) != null)) {
                throw Code.NOT_PERMITTED.because(
                        "Cannot import since found existing subjects. Add force=true to import among them.");
            }
        }
        if (state.ownMode(subject) != mode) {
            capacity.require(state, new Key(Key.Type.MODE, subject), 0);
            edit.putMode(subject, mode);
        }
        return mode;
    }

    /** Removes a mode, so that the inherited one holds. Returns the old one. */
    public static Mode delete(Edit edit, Subject subject) {
        requireNotMirrored(edit.state());
        Mode old = edit.state().ownMode(subject);
        if (old == null && !subject.equals(Subject.GLOBAL)) {
            throw Lookups.subjectNotFound(subject);
        }
        edit.remove(new Key(Key.Type.MODE, subject));
        return old == null ? Mode.READWRITE : old;
    }

    static void requireWritable(RegistryState state, Subject subject) {
        requireNotMirrored(state);
        if (state.mode(subject).isReadOnly()) {
            throw Code.NOT_PERMITTED.because(
                    (subject.equals(Subject.GLOBAL) ? "The registry" : "Subject " + subject) + " is in read-only mode");
        }
    }

    static void requireNotMirrored(RegistryState state) {
        if (state.isMirrored()) {
            throw Code.NOT_PERMITTED.because(
                    "The registry is in read-only mode, because topic " + TopicNames.SCHEMAS
                            + " is a mirror. Change the source's registry, or promote the topic with `flotilla mirror promote`.");
        }
    }
}
