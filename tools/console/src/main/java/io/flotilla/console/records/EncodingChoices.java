package io.flotilla.console.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.console.schemas.TopicSubjects;
import io.flotilla.console.web.Refusal;
import io.flotilla.schemas.client.RecordEncoder;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a form offers to encode a key and a value. A list is empty if the topic has no such subject.
 *
 * @param problem why the subjects are unknown; null if they are known
 */
public record EncodingChoices(
        List<Choice> key, List<Choice> value, @Nullable String problem) {
    /** The choice to write a part as it is. No Protobuf message has this name. */
    public static final String RAW = "not-encoded";

    /** For all messages of a subject together. */
    private static final int MAX_TEMPLATE_CHARS = 256 << 10;

    private static final int MAX_TEMPLATES = 200;

    /**
     * One option of the fields {@code keyEncoding} and {@code valueEncoding}.
     *
     * @param message empty unless a Protobuf schema has several
     * @param template empty if there is none
     */
    public record Choice(String message, String label, String template) {}

    static EncodingChoices of(TopicSubjects subjects) {
        try {
            return new EncodingChoices(choices(subjects, true), choices(subjects, false), null);
        } catch (Refusal e) {
            List<Choice> unknown = List.of(new Choice("", "By the topic's subject, if it has one", ""));
            return new EncodingChoices(unknown, unknown, e.text());
        }
    }

    private static List<Choice> choices(TopicSubjects subjects, boolean isKey) {
        RecordEncoder encoder = subjects.encoder(isKey).orElse(null);
        if (encoder == null) {
            return List.of();
        }
        String format = switch (encoder.schema().type()) {
            case AVRO -> "Avro";
            case PROTOBUF -> "Protobuf";
            case JSON -> "JSON Schema";
        };
        boolean several = encoder.schema().type() == SchemaType.PROTOBUF
                && encoder.schema().names().size() > 1;
        List<Choice> choices = new ArrayList<>();
        int chars = 0;
        for (String message : several ? encoder.schema().names() : List.of("")) {
            String template = chars < MAX_TEMPLATE_CHARS && choices.size() < MAX_TEMPLATES
                    ? template(encoder, message, isKey)
                    : "";
            chars += template.length();
            choices.add(new Choice(message, (format + " " + message).strip() + ", " + encoder.name(), template));
        }
        return choices;
    }

    /** A key's field has one line. */
    private static String template(RecordEncoder encoder, String message, boolean oneLine) {
        try {
            JsonNode template = encoder.schema().template(message.isEmpty() ? null : message);
            String json = template == null ? "" : template.toString();
            return json.length() > MAX_TEMPLATE_CHARS
                    ? ""
                    : oneLine ? json : Rendering.json(json, true).orElse(json);
        } catch (InvalidDataException noMessage) {
            return "";
        }
    }
}
