package io.flotilla.console.search;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.client.records.Candidate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Applies a condition to the headers of one name. A record matches if any of them does. */
final class HeaderFilter implements ConditionFilter {
    private static final int MAX_OTHER_NAMES = 200;

    private final Condition condition;
    private final HeaderField field;
    private final Set<String> others = new LinkedHashSet<>();
    private boolean missing = true;

    HeaderFilter(Condition condition) {
        this.condition = condition;
        this.field = new HeaderField(condition.path());
    }

    @Override
    public boolean isMissing() {
        return missing;
    }

    @Override
    public Search.MissingField asMissing() {
        String nearest = NearestName.of(field.name(), others);
        return new Search.MissingField(
                HeaderField.PREFIX + field.name(), nearest == null ? null : HeaderField.PREFIX + nearest);
    }

    @Override
    public boolean matches(Candidate record) {
        List<String> values = field.valuesIn(record);
        missing &= values.isEmpty();
        if (missing) {
            record.headers().stream()
                    .map(header -> header.key())
                    .filter(name -> name.length() <= JsonField.MAX_NAME_CHARS)
                    .takeWhile(name -> others.size() < MAX_OTHER_NAMES)
                    .forEach(others::add);
        }
        return values.stream().anyMatch(value -> condition.operator().isEmpty() || condition.accepts(value, false));
    }
}
