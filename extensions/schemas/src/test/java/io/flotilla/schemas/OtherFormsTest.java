package io.flotilla.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a search sees of a payload besides its decoded JSON. */
class OtherFormsTest {
    /** A schema that can hold an {@code Any} is printed by other code. */
    @ParameterizedTest
    @ValueSource(strings = {"", "import \"google/protobuf/any.proto\"; message Z { google.protobuf.Any a = 1; }"})
    void protobufHasItsDefaultsUnderBothNames(String more) throws Exception {
        Schema schema = parse(SchemaType.PROTOBUF, """
                syntax = "proto3";
                message Order {
                  enum State { NEW = 0; }
                  message Line { int32 unit_price = 1; }
                  int64 order_id = 1; bool paid = 2; string note = 3 [json_name = "remark"]; State state = 4;
                  Line first_line = 5; repeated int32 codes = 6; map<string, Line> by_sku = 7; map<string, int32> counts = 8;
                  optional int32 unset = 9; oneof pay { int32 card = 10; int32 cash = 11; } Line no_line = 12; optional int32 zero = 13;
                }
                """ + more);
        String json = "{\"firstLine\":{},\"cash\":0,\"zero\":0}";
        ByteBuffer payload = ByteBuffer.wrap(schema.encode(json, null));

        assertThat(schema.decode(payload)).isEqualTo(json);
        assertThat(schema.otherForms(payload))
                .map(form -> form.replace('"', '\''))
                .containsExactly(
                        "{'orderId':'0','paid':false,'remark':'','state':'NEW','firstLine':{'unitPrice':0},'codes':[],'bySku':{},'counts':{},'cash':0,'zero':0}",
                        "{'order_id':'0','paid':false,'note':'','state':'NEW','first_line':{'unit_price':0},'codes':[],'by_sku':{},'counts':{},'cash':0,'zero':0}");
    }

    @Test
    void avroHasItsUnionsWithoutBranchNames() throws Exception {
        Schema schema = parse(SchemaType.AVRO, """
                {"type": "record", "name": "R", "fields": [{"name": "n", "type": ["int", "long"]}]}""");
        ByteBuffer payload = ByteBuffer.wrap(schema.encode("{\"n\":{\"long\":5}}", null));

        assertThat(schema.decode(payload)).isEqualTo("{\"n\":{\"long\":5}}");
        assertThat(schema.otherForms(payload)).containsExactly("{\"n\":5}");
    }

    private static Schema parse(SchemaType type, String text) throws Exception {
        return Schemas.parse(new SchemaSource(type, text, List.of()), SchemaLimits.DEFAULT);
    }
}
