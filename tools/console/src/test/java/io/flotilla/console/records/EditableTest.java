package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.records.RecordType;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EditableTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "\na\\u0041\n", "a\r\nb\rc", "\\\u202e$1", "\0\1", "😀\udb40\udc41"})
    void aFormGivesTheSameBytesBack(String text) {
        Editable shown = Editable.of(text.getBytes(UTF_8), null);
        Editable sent = new Editable(shown.notation(), shown.text().replaceAll("\r\n|\r|\n", "\r\n"));
        assertThat(sent.bytes()).isEqualTo(text.getBytes(UTF_8));
        assertThat(shown.text()).doesNotContain("\u202e");
    }

    @Test
    void aNumberIsEditedAsOneUnlessThatWouldChangeIt() {
        assertThat(Editable.of(HexFormat.of().parseHex("fffffffb"), RecordType.INT32))
                .isEqualTo(new Editable("int32", "-5"));
        assertThat(Editable.of(HexFormat.of().parseHex("7fc00001"), RecordType.FLOAT))
                .isEqualTo(new Editable("hex", "7f c0 00 01"));
    }
}
