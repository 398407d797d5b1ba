package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkErrorsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9093 | Connection refused
            Connection refused: localhost/[0:0:0:0:0:0:0:1]:9093 | Connection refused
            recvAddress(..) failed with error(-104): Connection reset by peer | Connection reset by peer
            writevAddresses(..) failed: Broken pipe | Broken pipe
            bind(..) failed with error(-98): Address already in use | Address already in use
            io.netty.channel.unix.Errors$NativeIoException: newSocketStream(..) failed: Too many open files | Too many open files
            connection timed out after 5000 ms: /127.0.0.1:9093 | connection timed out after 5000 ms
            """)
    void onlyTheReasonIsLeft(String message, String reason) {
        assertThat(NetworkErrors.describe(new IOException(message))).isEqualTo(reason);
    }

    @Test
    void aFailureWithoutAMessageNamesNoClass() {
        assertThat(NetworkErrors.describe(new IOException(new ClosedChannelException())))
                .isEqualTo("the connection was closed");
    }
}
