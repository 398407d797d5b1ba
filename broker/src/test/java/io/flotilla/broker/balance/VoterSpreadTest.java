package io.flotilla.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterSpreadTest {
    /** Each letter is a broker's rack, from broker 1 on, and each digit a broker. */
    @ParameterizedTest
    @CsvSource({
        "abca, 124, 1234, 123",
        "abca, 124, 124, 124",
        "abca, 234, 1234, 234",
        "aaabc, 123, 12345, 145",
        "aabb, 123, 1234, 123",
        "aaaa, 234, 1234, 234",
        "aaabbc, 12345, 123456, 12456",
        "aabbcd, 12345, 123456, 12345",
        "aab, 12, 123, 12"
    })
    void votesLeaveOnlyARackThatHasMostOfThem(String racks, String voters, String candidates, String expected) {
        assertThat(VoterSpread.of(ids(voters), ids(candidates), id -> racks.substring(id - 1, id)))
                .isEqualTo(ids(expected));
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }

    @Test
    void theFirstBrokerWithARackGainsNoVote() {
        assertThat(VoterSpread.of(List.of(1, 2, 3), List.of(1, 2, 3, 4), id -> id == 4 ? "zone-a" : ""))
                .containsExactly(1, 2, 3);
    }
}
