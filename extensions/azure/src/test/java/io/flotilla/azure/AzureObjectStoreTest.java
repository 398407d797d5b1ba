package io.flotilla.azure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.AzureProvider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers that Azurite does not give, from a scripted server on loopback. Its plain HTTP endpoint rules out every identity. */
class AzureObjectStoreTest {
    private static final String SECRET = "hunter2";
    private static final Map<String, String> SAS = Map.of("AZURE_STORAGE_SAS_TOKEN", "?sv=2026-02-06&sig=" + SECRET);
    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final Answer OK = new Answer(200, "", Map.of());
    private static final Answer CREATED = new Answer(201, "", Map.of());
    private static final Content EMPTY = Content.of(new byte[0]);
    private static final Answer NONE = new Answer(0, "", Map.of());

    private record Answer(int status, String body, Map<String, String> headers) {}

    private record Request(String line, String md5, String snapshots, String body) {}

    private final Queue<Answer> script = new ConcurrentLinkedQueue<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ObjectStore store;
    private StartProbe probe = StartProbe.NEW_STORE;
    private boolean isRestoreSource;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        open(SAS, PATIENT, page(""), OK);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void open(Map<String, String> environment, Duration timeout, Answer... toProbe) throws IOException {
        answerWith(toProbe);
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/account");
        store = new AzureStores(environment, timeout)
                .open(
                        new AzureProvider.Settings(
                                new StoreUrl.Container("account", "logs", "root/"), endpoint, isRestoreSource),
                        probe);
        script.clear();
        requests.clear();
    }

    private void answer(HttpExchange exchange) throws IOException {
        requests.add(new Request(
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath() + "?"
                        + exchange.getRequestURI().getQuery(),
                exchange.getRequestHeaders().getFirst("Content-MD5"),
                exchange.getRequestHeaders().getFirst("x-ms-delete-snapshots"),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        Answer answer = Objects.requireNonNullElse(script.poll(), error(503, "ServerBusy"));
        if (answer.equals(NONE)) {
            return;
        }
        try (exchange) {
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/xml");
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            int missing = Integer.parseInt(answer.headers().getOrDefault("missing-bytes", "0"));
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length + missing);
            exchange.getResponseBody().write(body);
        }
    }

    private void answerWith(Answer... answers) {
        script.addAll(List.of(answers));
    }

    /** Quotes the secret, as Azure does with a signature and a proxy with a URL. */
    private static Answer error(int status, String code) {
        return code == null
                ? new Answer(status, "<html>No route to ?" + SECRET, Map.of("Content-Type", "text/html"))
                : new Answer(
                        status,
                        "<Error><Code>" + code + "</Code><Message>" + SECRET + "</Message></Error>",
                        Map.of("x-ms-error-code", code));
    }

    private static Answer page(String marker, String... keys) {
        String blobs = Stream.of(keys)
                .map(key -> "<Blob><Name>root/" + key
                        + "</Name><Properties><Content-Length>1</Content-Length></Properties>"
                        + (key.equals("directory") ? "<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>" : "")
                        + "</Blob>")
                .collect(joining());
        return new Answer(
                200,
                "<EnumerationResults><Blobs>%s</Blobs><NextMarker>%s</NextMarker></EnumerationResults>"
                        .formatted(blobs, marker),
                Map.of());
    }

    private static void assertFails(ThrowingCallable call, Kind kind, String message) {
        ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, call);
        assertThat(failure).hasMessageContaining(message).hasNoCause().hasMessageNotContaining(SECRET);
        assertThat(failure.kind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            404 | BlobNotFound                    | NOT_FOUND | the blob does not exist
            404 | ContainerNotFound               | REFUSED   | container logs does not exist in account account
            404 |                                 | REFUSED   | no error code, HTTP 404
            403 | AuthenticationFailed            | REFUSED   | rejects the SAS in AZURE_STORAGE_SAS_TOKEN
            403 | AuthorizationPermissionMismatch | REFUSED   | a new role can take ten minutes
            409 | BlobArchived                    | ARCHIVED  | archive tier
            """)
    void aFailedReadNamesItsCauseAndIsNotRepeated(int status, String code, Kind kind, String message) {
        answerWith(error(status, code));
        assertFails(() -> store.get("key", 0, 1), kind, message);
        assertThat(requests).hasSize(1);
    }

    @Test
    void aBusyStoreGetsThreeAttempts() {
        assertFails(() -> store.list("", ""), Kind.UNAVAILABLE, "ServerBusy, HTTP 503");
        assertThat(requests).hasSize(3);
    }

    @Test
    void aStoreThatIsAwayOrSilentOpensAndIsUnavailable() throws IOException {
        open(SAS, Duration.ofMillis(50), NONE, NONE, NONE);
        answerWith(NONE, NONE, NONE, NONE, NONE, NONE);
        assertFails(() -> store.get("key", 0, 1), Kind.UNAVAILABLE, "did not answer in time");

        server.stop(0);
        open(SAS, PATIENT);
        assertFails(() -> store.delete(List.of("key")), Kind.UNAVAILABLE, "cannot connect to http://127.0.0.1:");
    }

    @Test
    void aRepeatedUploadReopensItsContentAndClosesEachStream() throws IOException {
        AtomicInteger opened = new AtomicInteger();
        AtomicInteger closed = new AtomicInteger();
        answerWith(error(400, "Md5Mismatch"), CREATED);
        store.put("key", new Content() {
            @Override
            public long length() {
                return 3;
            }

            @Override
            public InputStream open() {
                opened.incrementAndGet();
                return new ByteArrayInputStream("abc".getBytes(UTF_8)) {
                    @Override
                    public void close() {
                        closed.incrementAndGet();
                    }
                };
            }
        });

        assertThat(requests).hasSize(2).allSatisfy(request -> {
            assertThat(request.line()).startsWith("PUT /account/logs/root/key?").doesNotContain("comp=");
            assertThat(request.md5()).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
            assertThat(request.body()).isEqualTo("abc");
        });
        assertThat(opened).as("for the checksum, and for each attempt").hasValue(3);
        assertThat(closed).hasValueGreaterThanOrEqualTo(2);
    }

    @Test
    void aDownloadThatBreaksOffIsRepeatedFromItsStart() throws IOException {
        answerWith(
                new Answer(206, "x", Map.of("Content-Range", "bytes 5-7/10", "missing-bytes", "2")),
                new Answer(206, "abc", Map.of("Content-Range", "bytes 5-7/10")));
        assertThat(UTF_8.decode(store.get("key", 5, 3)).toString()).isEqualTo("abc");
    }

    @Test
    void onlyTheEndOfTheObjectShortensARange() throws IOException {
        Answer cut = new Answer(206, "ab", Map.of("Content-Range", "bytes 5-6/10"));
        answerWith(cut, cut, cut, new Answer(206, "ab", Map.of("Content-Range", "bytes 5-6/7")));
        assertFails(() -> store.get("key", 5, 3), Kind.UNAVAILABLE, "ended early");
        assertThat(UTF_8.decode(store.get("key", 5, 3)).toString()).isEqualTo("ab");
    }

    @ParameterizedTest
    @CsvSource({"2020-01-31T08%3A00%3A00Z, 2020-01-31T08:00:00Z", "2020-01-31, 2020-01-31T00:00:00Z"})
    void anExpiredSasOpensTheStoreButAWrongOneDoesNot(String expiry, String shown) throws IOException {
        Answer rejected = error(403, "AuthenticationFailed");
        open(sasUntil(expiry), PATIENT, rejected, rejected, rejected);
        answerWith(rejected, rejected, rejected);
        assertFails(() -> store.get("key", 0, 1), Kind.UNAVAILABLE, "expired at " + shown + "; replace it");

        assertFails(() -> open(sasUntil("2999-01-31"), PATIENT, rejected), Kind.REFUSED, "rejects the SAS");
    }

    private static Map<String, String> sasUntil(String expiry) {
        return Map.of("AZURE_STORAGE_SAS_TOKEN", "ske=3000-01-01&se=" + expiry + "&sig=" + SECRET);
    }

    @Test
    void aKnownStoreOpensWhateverItAnswers() throws IOException {
        probe = StartProbe.KNOWN_STORE;
        open(SAS, PATIENT, error(403, "AuthenticationFailed"));

        answerWith(page("", "a"));
        assertThat(store.list("", "").objects()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "se=2999-01-31, 2999-01-31T00:00:00Z",
        "?se=2999-01-31T08:00Z, 2999-01-31T08:00:00Z",
        "se=2999-01-31T08%3a00%3a00.1234567%2B01%3a00, 2999-01-31T07:00:00.1234567Z",
        "se=2999-01-31&ske=2998-01-08T08%3A00%3A00Z, 2998-01-08T08:00:00Z",
        "si=policy&ses=2999-01-31,",
        "se=tomorrow,"
    })
    void aSasEndsWithItsSignatureOrItsDelegationKey(String query, Instant end) throws IOException {
        open(Map.of("AZURE_STORAGE_SAS_TOKEN", query + "&sig=" + SECRET), PATIENT, page(""), OK);

        assertThat(store.credentialExpiry().map(CredentialExpiry::time)).isEqualTo(Optional.ofNullable(end));
    }

    @ParameterizedTest
    @CsvSource({"st=2999-01-25, 2999-01-25T00:00:00Z", "st=2999-01-01&skt=2999-01-24, 2999-01-24T00:00:00Z", "sp=rwdl,"
    })
    void aSasStartsOnceItsSignatureAndItsDelegationKeyAreValid(String query, Instant start) throws IOException {
        open(Map.of("AZURE_STORAGE_SAS_TOKEN", query + "&se=2999-01-31&sig=" + SECRET), PATIENT, page(""), OK);

        assertThat(store.credentialExpiry().orElseThrow().start()).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({
        "AZURE_STORAGE_SAS_TOKEN, sig=own, false, sig=own",
        "AZURE_STORAGE_SAS_TOKEN, sig=own, true, sig=source",
        "AZURE_STORAGE_KEY, a2V5a2V5, true, sig=source"
    })
    void onlyTheSourceOfARestoreGetsItsSas(String variable, String value, boolean source, String sent)
            throws IOException {
        isRestoreSource = source;
        open(Map.of(variable, value, "AZURE_STORAGE_RESTORE_SAS_TOKEN", "sig=source"), PATIENT, page(""), OK);

        answerWith(page(""));
        store.list("", "");
        assertThat(requests)
                .singleElement()
                .extracting(Request::line)
                .asString()
                .containsOnlyOnce("sig=")
                .contains(sent);
    }

    @Test
    void aResponseThatIgnoresTheRangeIsRefused() {
        Answer whole = new Answer(200, "abc", Map.of());
        answerWith(whole, whole, new Answer(206, "ab", Map.of("Content-Range", "bytes 0-1/10")));
        assertFails(() -> store.get("key", 1, 5), Kind.REFUSED, "ignores the range");
        assertFails(() -> store.get("key", 0, 5), Kind.REFUSED, "ignores the range");
        assertFails(() -> store.get("key", 1, 2), Kind.REFUSED, "ignores the range");
    }

    @Test
    void aListingDropsItsFirstKeyAndFollowsEmptyPages() throws IOException {
        answerWith(page("one", "a"), page("two"), page("three", "b"));

        assertThat(store.list("", "a")).isEqualTo(new Page(List.of(new Listed("b", 1)), true));
        assertThat(requests).hasSize(3);
        assertThat(requests.get(2).line()).contains("marker=two", "startFrom=root/a");
    }

    @ParameterizedTest
    @CsvSource({"Hot,STANDARD", "Cool,COLD", "Cold,COLD", "Archive,ARCHIVED", "Future,STANDARD"})
    void aListingNamesTheStorageClass(String tier, ObjectStore.StorageClass expected) throws IOException {
        String body =
                page("", "a").body().replace("</Properties>", "<AccessTier>" + tier + "</AccessTier></Properties>");
        answerWith(new Answer(200, body, Map.of()));
        assertThat(store.list("", "").objects()).containsExactly(new Listed("a", 1, expected));
    }

    @Test
    void aListingThatStartsTooEarlyOrIsUnsortedIsRefused() {
        answerWith(page("more", "a", "b", "c"), page("", "b", "a"));
        assertFails(() -> store.list("", "b"), Kind.REFUSED, "lists a after b");
        assertFails(() -> store.list("", ""), Kind.REFUSED, "lists a after b");
    }

    @Test
    void aDeletionAcceptsAMissingBlobButNoMissingContainer() throws IOException {
        answerWith(error(404, "BlobNotFound"), error(404, "ContainerNotFound"));
        store.delete(List.of("key"));
        assertFails(() -> store.delete(List.of("key")), Kind.REFUSED, "container logs does not exist");
    }

    @Test
    void aDeletionTakesSnapshotsAlongAndPassesALockedBlob() {
        answerWith(error(412, "LeaseIdMissing"));
        script.addAll(Collections.nCopies(99, new Answer(202, "", Map.of())));
        assertFails(() -> store.delete(keys(100)), Kind.REFUSED, "holds a lease");
        assertThat(requests).hasSize(100).extracting(Request::snapshots).containsOnly("include");
    }

    @Test
    void anImmutableContainerGetsFewDeletions() {
        script.addAll(Collections.nCopies(1_000, error(409, "BlobImmutableDueToPolicy")));
        assertFails(() -> store.delete(keys(1_000)), Kind.REFUSED, "immutability policy");
        assertThat(requests).hasSizeLessThan(40);
    }

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(number -> "key" + number).toList();
    }

    @Test
    void aHierarchicalNamespaceIsRefusedWhetherOrNotTheAccountMayBeDescribed() throws IOException {
        Answer hierarchical = new Answer(200, "", Map.of("x-ms-is-hns-enabled", "true"));
        assertFails(() -> open(SAS, PATIENT, page(""), hierarchical), Kind.REFUSED, "hierarchical namespace");

        open(SAS, PATIENT, page(""), error(403, "AuthorizationPermissionMismatch"));
        for (int i = 0; i < 2; i++) {
            answerWith(CREATED, page("", "directory", "directory/key"));
            assertFails(() -> store.put("directory/key", EMPTY), Kind.REFUSED, "hierarchical namespace");
        }
    }

    @Test
    void onlyTheFirstUploadLooksForADirectory() throws IOException {
        answerWith(CREATED, page("", "a/b"), CREATED);
        store.put("a/b", EMPTY);
        store.put("a/c", EMPTY);
        assertThat(requests).map(request -> request.line().substring(0, 3)).containsExactly("PUT", "GET", "PUT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AccountName=a;AccountKey=hunter2 |                               | must be the account's access key
                                             | https://host/logs?sig=hunter2 | must be only the query
                                             | sig=hunter2%                  | must be only the query
                                             | hunter2                       | must be only the query
            hunter2A                         | sig=hunter2                   | not both
                                             |                               | An identity needs an https endpoint
            """)
    void aMalformedCredentialIsNamedButNotQuoted(String key, String sas, String message) {
        Map<String, String> environment = new HashMap<>();
        environment.put("AZURE_STORAGE_KEY", Objects.requireNonNullElse(key, ""));
        environment.put("AZURE_STORAGE_SAS_TOKEN", Objects.requireNonNullElse(sas, ""));
        assertFails(() -> open(environment, PATIENT), Kind.REFUSED, message);
        assertThat(requests).isEmpty();
    }
}
