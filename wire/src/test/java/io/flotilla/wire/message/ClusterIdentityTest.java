package io.flotilla.wire.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ClusterIdentityTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # id and founding id of two brokers, and whether they conflict
             , , a, f, false
             , ,  , f, false
             ,f,  , f, false
             ,f,  , g, true
             ,f, f,  , false
             ,f, a,  , true
             ,f, a, f, false
             ,f, a, g, true
            a, , a, f, false
            a,f, a, g, true
            a, , b,  , true
            """)
    void conflicts(
            @Nullable String id,
            @Nullable String foundingId,
            @Nullable String otherId,
            @Nullable String otherFoundingId,
            boolean expected) {
        ClusterIdentity one = new ClusterIdentity(id, foundingId);
        ClusterIdentity other = new ClusterIdentity(otherId, otherFoundingId);

        assertThat(one.conflictsWith(other)).isEqualTo(expected);
        assertThat(other.conflictsWith(one)).isEqualTo(expected);
    }
}
