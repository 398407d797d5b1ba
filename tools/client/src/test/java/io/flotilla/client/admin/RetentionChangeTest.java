package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionChangeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms          | -1      | 1000           |
            retention.bytes       | -1      | 1000           |
            retention.bytes       | 1001    | 1000           |
            cleanup.policy        | compact | compact,delete |
            cleanup.policy        | delete  | delete,compact |
            cleanup.policy        | ''      | delete         |
            delete.retention.ms   | 1000    | 999            | cleanup.policy=compact
            min.compaction.lag.ms | 1000    | 0              | cleanup.policy=compact
            retention.hold.groups | a, b    | b              |
            retention.hold.ms     | 1000    | 0              | retention.hold.groups=a
            retention.hold.bytes  | 1000    | 0              | retention.hold.groups=a
            remote.storage.enable | TRUE    | false          |
            backup.enable         | true    | false          |
            """)
    void aChangeDeletesAndItsReverseDoesNot(String name, String keeping, String deleting, String other) {
        RetentionChange change = change(name, keeping, deleting, other);
        assertThat(change.mayDelete()).isTrue();
        assertThat(change.risks()).hasSize(1);
        RetentionChange reverse = change(name, deleting, keeping, other);
        assertThat(reverse.mayDelete()).isFalse();
        assertThat(reverse.risks()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms        | -1   | 1000 | cleanup.policy=compact
            retention.ms        | 1000 | soon |
            delete.retention.ms | 1000 | 1    |
            retention.hold.ms   | 1000 | 0    |
            local.retention.ms  | 1000 | 1    | remote.storage.enable=true
            segment.ms          | 1000 | 1    |
            """)
    void aLowerValueThatNoDeletionUsesIsHarmless(String name, String before, String after, String other) {
        assertThat(change(name, before, after, other).mayDelete()).isFalse();
    }

    private static RetentionChange change(String name, String from, String to, String other) {
        Map<String, String> before = new HashMap<>(Map.of(name, from));
        if (other != null) {
            String[] setting = other.split("=", 2);
            before.put(setting[0], setting[1]);
        }
        Map<String, String> after = new HashMap<>(before);
        after.put(name, to);
        return new RetentionChange(before, after);
    }
}
