package io.flotilla.console.search;

import io.flotilla.client.records.RecordFilter;

/** Applies one {@link Condition}, and notes whether any record had its field or header. For one thread. */
interface ConditionFilter extends RecordFilter {
    static ConditionFilter of(Condition condition) {
        return condition.part() == Condition.Part.HEADER ? new HeaderFilter(condition) : new FieldFilter(condition);
    }

    /** Whether no record so far had the field or header. */
    boolean isMissing();

    Search.MissingField asMissing();
}
