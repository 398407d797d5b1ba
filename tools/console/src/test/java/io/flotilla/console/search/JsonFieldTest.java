package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonFieldTest {
    private static final String ORDER = """
            "total": 1.50, "first name": "Ann", "note": null, "items": [{"sku": "a"}, {"sku": "b", "size": {"cm": [1, 2]}}]}""";

    @Test
    void readsValuesAsTheyAreWritten() {
        for (int padding : new int[] {0, 100_000}) {
            Candidate order = record("{\"pad\": \"" + "é".repeat(padding) + "\", " + ORDER);
            assertThat(new JsonField("total").valuesIn(order)).containsExactly("1.50");
            assertThat(new JsonField("first name").valuesIn(order)).containsExactly("Ann");
            assertThat(new JsonField("note").valuesIn(order)).containsExactly("null");
            assertThat(new JsonField("$.items[*].sku").valuesIn(order)).containsExactly("a", "b");
            assertThat(new JsonField("items[1].size").valuesIn(order)).containsExactly("{\"cm\": [1, 2]}");
            assertThat(new JsonField("key:region").valuesIn(order)).containsExactly("eu");
            assertThat(new JsonField("tot").valuesIn(order)).isEmpty();
        }
        assertThat(new JsonField("total").valuesIn(record("not JSON"))).isEmpty();
    }

    @Test
    void namesTheInnermostFields() {
        assertThat(JsonField.namesIn(record("{" + ORDER), 10))
                .containsExactly("total", "first name", "note", "items.sku", "items.size.cm", "key:region");
        assertThat(JsonField.namesIn(record("{" + ORDER), 2)).containsExactly("total", "first name");
    }

    @Test
    void everyOfferedNameFindsItsField() throws IOException {
        List<String> pieces = List.of(
                "a", " ", ".", "$", "[", "]", "[]", "[0]", "*", "\"", "'", "\\", "key:", "\n", "<b>", "«", "é", ",");
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            StringBuilder name = new StringBuilder();
            random.ints(random.nextInt(4), 0, pieces.size()).forEach(piece -> name.append(pieces.get(piece)));
            Map<String, Object> inner = Map.of(name.toString(), 7);
            Candidate record =
                    record(new ObjectMapper().writeValueAsString(i % 2 == 0 ? inner : Map.of(name.toString(), inner)));
            String offered = JsonField.namesIn(record, 1).iterator().next();
            assertThat(new JsonField(offered).valuesIn(record)).as(offered).containsExactly("7");
        }
    }

    private static Candidate record(String value) {
        return new Candidate(
                "orders",
                new Record(
                        0,
                        0,
                        Unpooled.copiedBuffer("{\"region\": \"eu\"}", UTF_8),
                        Unpooled.copiedBuffer(value, UTF_8),
                        List.of()),
                Decoder.NONE);
    }
}
