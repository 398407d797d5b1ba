package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.CreateAclsRequest.Creation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            2 | payroll.* | 3 | User:a        | *          | use a prefixed ACL on 'payroll.'
            2 | *         | 4 | User:a        | *          | match no topic
            2 | a*b       | 4 | User:a        | *          | match no topic
            2 | a,b       | 3 | User:a        | *          | contains ','
            2 | ..        | 3 | User:a        | *          | no topic can have
            3 | app-*     | 3 | User:a        | *          | use a prefixed ACL on 'app-'
            5 | tx        | 3 | User:a        | *          | READ on transactional id
            2 | t         | 3 | User:team-*   | *          | only that exact name
            2 | t         | 3 | User: a       | *          | spaces
            2 | t         | 3 | User:         | *          | match nobody
            2 | t         | 3 | user:a        | *          | match nobody
            2 | t         | 3 | Group:*       | *          | match nobody
            2 | t         | 3 | User:a        | db.example | match no client
            2 | *         | 3 | User:*        | *          |
            2 | common/   | 4 | User:*        | *          |
            2 | .         | 4 | Group:ops     | 10.0.0.0/8 |
            3 | a*b c/d:é | 3 | User:CN=*.a.b | ::1        |
            3 | *         | 3 | User:a        | *          |
            """)
    void warnsOnlyOfWhatCannotMatch(
            byte type, String name, byte pattern, String principal, String host, String warning) {
        Creation read = new Creation(type, name, pattern, principal, host, (byte) 3, (byte) 2);
        List<String> warnings = new AclCheck(Optional::empty).warnings(List.of(read, read));
        if (warning == null) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).singleElement().asString().contains(warning);
        }
    }
}
