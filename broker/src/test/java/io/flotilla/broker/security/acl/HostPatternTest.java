package io.flotilla.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPatternTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            10.0.0.0/8,            10.0.0.0,                   11.0.0.0
            10.9.9.9/8,            10.255.255.255,             9.255.255.255
            10.0.0.7/32,           10.0.0.7,                   10.0.0.6
            0.0.0.0/0,             203.0.113.9,                0:0:0:0:0:0:0:1
            ::/0,                  0:0:0:0:0:0:0:1,            127.0.0.1
            2001:DB8::/32,         2001:db8:ffff:0:0:0:0:1,    2001:db9:0:0:0:0:0:1
            2001:db8::8000:0:0:0/65, 2001:db8:0:0:ffff:0:0:1,  2001:db8:0:0:7fff:0:0:1
            ::1,                   0:0:0:0:0:0:0:1,            0.0.0.1
            [::1],                 0:0:0:0:0:0:0:1,            0:0:0:0:0:0:0:2
            ::ffff:10.0.0.7,       10.0.0.7,                   10.0.0.8
            ::ffff:a00:7,          10.0.0.7,                   0:0:0:0:0:0:a00:7
            64:ff9b::10.0.0.7,     64:ff9b:0:0:0:0:a00:7,      10.0.0.7
            010.000.000.007,       10.0.0.7,                   8.0.0.7
            fe80::/10,             fe80:0:0:0:0:0:0:1%2,       fec0:0:0:0:0:0:0:1%2
            fe80:0:0:0:0:0:0:1%2,  fe80:0:0:0:0:0:0:1%2,       fe80:0:0:0:0:0:0:1%12
            2001:db8:0:0:0:0:0:ab, 2001:db8:0:0:0:0:0:ab,      2001:db8:0:0:0:0:0:a
            200.0.0.7,             200.0.0.7,                  200.0.0.70
            """)
    void matchesByBits(String host, String inside, String outside) {
        HostPattern pattern = HostPattern.of(host);

        assertThat(pattern.problem()).isNull();
        assertThat(pattern.matches(new ClientHost(inside))).isTrue();
        assertThat(pattern.matches(new ClientHost(outside))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "localhost",
                "localhost/8",
                "10.0.0.*",
                "10.7",
                "10.0.0.",
                "10.0.0.7.1",
                "10.0.0.256",
                "10.0.0.7 ",
                "10.0.0.7:9092",
                "10.0.0.7%1",
                "10.0.0.0/33",
                "10.0.0.0/",
                "10.0.0.0/-1",
                "10.0.0.0/8/8",
                "10.0.0.0/255.0.0.0",
                "10/8",
                "10.0.0.7,10.0.0.8",
                "::/129",
                ":::",
                "1::2::3",
                "[::1",
                "::ffff:10.0.0.0/104",
                "::ffff:10.0.0.0/8",
                "0.0.0.0",
                "::",
                "224.0.0.1",
                "ff02::1",
                "fe80::1%eth0"
            })
    void aHostThatCannotMatchSaysSoAndStillLoads(String host) {
        HostPattern pattern = HostPattern.of(host);

        assertThat(pattern.problem()).contains("'" + host + "'", "10.0.0.0/8");
        assertThat(pattern.matches(new ClientHost("10.0.0.7"))).isFalse();
        assertThat(pattern).hasToString(host);
    }
}
