package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a secured broker, through a plain HTTPS client. */
@Tag("ci")
class ConsoleLoginTest {
    private static final String ADMIN = "user=admin&password=secret";

    private static ConsoleFixture fixture;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, true);
        Await.until(
                "the first users exist",
                () -> fixture.broker().image().scramUsers().isInitialized());
        port = fixture.startConsole(Map.of());
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static String location(HttpResponse<String> response) {
        return response.headers().firstValue("location").orElse("none");
    }

    private static Visitor loggedIn(String credentials) throws IOException {
        Visitor visitor = fixture.visitor(port);
        assertThat(location(visitor.submit("/login", credentials))).isEqualTo("/");
        return visitor;
    }

    @Test
    void nothingIsShownOrDoneWithoutALogin() throws IOException {
        Visitor stranger = fixture.visitor(port);

        assertThat(location(stranger.get("/topics?q=a"))).isEqualTo("/login?next=%2Ftopics%3Fq%3Da");
        assertThat(location(stranger.post("/topics", "name=x&csrf=" + stranger.token("/login"))))
                .isEqualTo("/login");
        assertThat(stranger.post("/login", ADMIN).statusCode())
                .as("without a token")
                .isEqualTo(403);
    }

    @Test
    void aLoginLeadsOnlyToOwnPagesAndEndsWithTheLogout() throws IOException {
        Visitor admin = fixture.visitor(port);
        assertThat(location(admin.submit("/login", ADMIN + "&next=//other.example")))
                .isEqualTo("/");
        HttpResponse<String> login = admin.submit("/login", ADMIN + "&next=/topics");
        String cookie = login.headers().firstValue("set-cookie").orElseThrow();

        assertThat(location(login)).isEqualTo("/topics");
        assertThat(cookie).startsWith("__Host-").contains("HttpOnly", "Secure", "SameSite=Lax");
        assertThat(admin.get("/").body()).contains("Brokers");
        admin.submit("/logout", "");
        assertThat(location(fixture.visitor(port).get("/", "Cookie", cookie.split(";", 2)[0])))
                .isEqualTo("/login");
    }

    @Test
    void eachUserActsWithTheirOwnRightsAndToken() throws IOException {
        Visitor admin = loggedIn(ADMIN);
        Visitor alice = loggedIn("user=alice&password=wonder");
        admin.submit("/topics", "name=payroll");
        Await.until("admin sees the topic", () -> admin.get("/topics").body().contains("payroll"));

        assertThat(alice.get("/topics").body()).contains("No topics to show");
        assertThat(location(alice.get("/"))).isEqualTo("/topics");
        assertThat(alice.get("/topics/payroll").statusCode()).isEqualTo(403);
        assertThat(alice.get("/topics/payroll").body())
                .contains("flotilla acl create --user alice --operation DESCRIBE --topic payroll");
        assertThat(alice.get("/clients").body())
                .contains("flotilla acl create --user alice --operation DESCRIBE --cluster");
        assertThat(alice.get("/topics/payroll/partitions/0").statusCode()).isEqualTo(403);
        assertThat(alice.submit("/topics/payroll/delete", "confirm=payroll").statusCode())
                .isEqualTo(403);
        assertThat(admin.post("/topics/payroll/delete", "confirm=payroll&csrf=" + alice.token("/new-topic"))
                        .statusCode())
                .isEqualTo(403);
        assertThat(fixture.broker().image().topic("payroll")).isNotNull();
    }

    @Test
    void afterFiveWrongPasswordsEvenTheRightOneMustWait() throws IOException {
        Visitor guesser = fixture.visitor(fixture.startConsole(Map.of()));
        for (int i = 0; i < 5; i++) {
            assertThat(guesser.submit("/login", "user=admin&password=guess" + i).body())
                    .contains("password is wrong");
        }

        assertThat(guesser.submit("/login", ADMIN).statusCode()).isEqualTo(429);
    }
}
