package io.flotilla.registry.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MediaTypesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                           | application/vnd.schemaregistry.v1+json
            *                                                            | application/vnd.schemaregistry.v1+json
            text/csv, */*;q=.1                                           | application/vnd.schemaregistry.v1+json
            Application/JSON, */*                                        | application/json
            application/vnd.schemaregistry.v1+json;q=0.2, application/json;charset=utf-8;q=0.3 | application/json
            application/vnd.schemaregistry.v1+json; q=0, application/*   | application/vnd.schemaregistry+json
            application/json;q=0                                         |
            image/*                                                      |
            """)
    void theClientsPreferenceDecides(String accept, String expected) {
        assertThat(MediaTypes.ofResponse(accept)).isEqualTo(expected);
    }
}
