package io.flotilla.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.S3Provider.Encryption;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers that a healthy server does not give, from a scripted one on loopback. */
@Tag("ci")
class S3ObjectStoreTest {
    private static final int PART_BYTES = 5 << 20;
    private static final Answer OK = new Answer(200, "");
    private static final Answer DELETED = new Answer(204, "");

    /** @param missingBytes how much of the announced length the server fails to send */
    private record Answer(int status, String body, int missingBytes) {
        Answer(int status, String body) {
            this(status, body, 0);
        }
    }

    private record Request(String line, Headers headers, String body) {}

    private final Queue<Answer> script = new ConcurrentLinkedQueue<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private Encryption encryption = Encryption.BUCKET_DEFAULT;
    private String kmsKey;
    private HttpServer server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.accessKeyId", "key");
        System.setProperty("aws.secretAccessKey", "secret");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        System.setProperty(
                "aws.endpointUrlSts", "http://127.0.0.1:" + server.getAddress().getPort());
        open(true, page(false, ""));
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    private void open(boolean checksums, Answer... toProbe) throws IOException {
        if (store != null) {
            store.close();
        }
        answerWith(toProbe);
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        store = new S3Stores(PART_BYTES)
                .open(
                        new S3Provider.Settings(
                                new StoreUrl.Bucket("bucket", "root/"),
                                endpoint,
                                null,
                                true,
                                checksums,
                                encryption,
                                kmsKey),
                        StartProbe.NEW_STORE);
        requests.clear();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            Answer answer = Objects.requireNonNullElse(script.poll(), error(500, "InternalError"));
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length + answer.missingBytes());
            exchange.getResponseBody().write(body);
        }
    }

    private void answerWith(Answer... answers) {
        script.addAll(List.of(answers));
    }

    private static Answer error(int status, String code) {
        return error(status, code, "Scripted");
    }

    private static Answer error(int status, String code, String message) {
        return new Answer(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
    }

    private static Answer page(boolean truncated, String content) {
        return new Answer(
                200,
                "<ListBucketResult><IsTruncated>" + truncated + "</IsTruncated>" + content + "</ListBucketResult>");
    }

    private static void assertFails(Kind kind, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ObjectStoreException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasMessageContaining(text);
    }

    @Test
    void isAService() {
        assertThat(ServiceLoader.load(S3Provider.class).findFirst()).containsInstanceOf(S3Stores.class);
    }

    @Test
    void aFailingStoreOpensButOneInAnotherRegionDoesNot() throws IOException {
        open(true);
        assertFails(Kind.UNAVAILABLE, "InternalError", () -> store.get("key", 0, 1));
        assertThat(requests).hasSize(3);
        assertFails(Kind.REFUSED, "remote.storage.s3.region", () -> open(true, error(301, "PermanentRedirect")));
    }

    @Test
    void aThrottledUploadIsSentAgainFromItsStart() throws IOException {
        answerWith(error(503, "SlowDown"), OK);
        store.put("key", Content.of("the content".getBytes(UTF_8)));
        assertThat(requests).hasSize(2).allSatisfy(request -> {
            assertThat(request.line()).isEqualTo("PUT /bucket/root/key");
            assertThat(request.body()).isEqualTo("the content");
        });
    }

    @Test
    void aDownloadThatBreaksOffIsRepeatedAndARefusedOneIsNot() throws IOException {
        answerWith(
                new Answer(206, "ab", 2),
                new Answer(206, "abcd"),
                error(403, "AccessDenied", "Access Denied"),
                page(false, "<Contents><Key>root/key</Key><Size>4</Size></Contents>"));
        assertThat(UTF_8.decode(store.get("key", 0, 4)).toString()).isEqualTo("abcd");
        assertFails(Kind.REFUSED, "s3:GetObject", () -> store.get("key", 0, 4));
        assertThat(requests).hasSize(4);
    }

    @Test
    void aDeniedReadCountsAsMissingOnlyIfAListingLacksTheKey() {
        Answer denied = error(403, "AccessDenied");
        answerWith(denied, page(false, "<Contents><Key>root/key2</Key><Size>4</Size></Contents>"), denied, denied);
        assertFails(Kind.NOT_FOUND, "does not exist", () -> store.get("key", 0, 4));
        assertFails(Kind.REFUSED, "read key", () -> store.get("key", 0, 4));
    }

    @Test
    void anEmptyPageDoesNotEndAListing() throws IOException {
        answerWith(
                page(true, "<NextContinuationToken>next</NextContinuationToken>"),
                page(false, "<Contents><Key>root/a</Key><Size>7</Size></Contents>"));
        assertThat(store.list("", "").objects()).containsExactly(new ObjectStore.Listed("a", 7));
    }

    @ParameterizedTest
    @CsvSource({
        "INTELLIGENT_TIERING,STANDARD",
        "STANDARD_IA,COLD",
        "GLACIER_IR,COLD",
        "GLACIER,ARCHIVED",
        "FUTURE,STANDARD"
    })
    void aListingNamesTheStorageClass(String name, ObjectStore.StorageClass expected) throws IOException {
        answerWith(page(
                false,
                "<Contents><Key>root/a</Key><Size>7</Size><StorageClass>" + name + "</StorageClass></Contents>"));
        assertThat(store.list("", "").objects()).containsExactly(new ObjectStore.Listed("a", 7, expected));
    }

    @Test
    void anArchivedObjectIsToldFromARefusingStore() {
        answerWith(error(403, "InvalidObjectState"));
        assertFails(Kind.ARCHIVED, "InvalidObjectState", () -> store.get("a", 0, 1));
    }

    @Test
    void aListingThatRepeatsItsStartKeyDropsIt() throws IOException {
        answerWith(page(false, "<Contents><Key>root/a</Key><Size>1</Size></Contents>"));
        assertThat(store.list("", "a").objects()).isEmpty();
    }

    @Test
    void aDeletionFailsIfOneKeyDoes() {
        answerWith(new Answer(
                200, "<DeleteResult><Error><Key>root/b</Key><Code>AccessDenied</Code></Error></DeleteResult>"));
        assertFails(Kind.REFUSED, "root/b", () -> store.delete(List.of("a", "b")));
    }

    @ParameterizedTest
    @CsvSource({
        "501,NotImplemented",
        "400,InvalidArgument",
        "400,MalformedXML",
        "405,MethodNotAllowed",
        "403,AccessDenied"
    })
    void aStoreThatRefusesDeleteObjectsGetsSingleDeletes(int status, String code) throws IOException {
        answerWith(error(status, code), DELETED, error(404, "NoSuchKey"), DELETED);
        store.delete(List.of("a", "b"));
        store.delete(List.of("c"));
        assertThat(requests)
                .extracting(Request::line)
                .containsExactly(
                        "POST /bucket?delete",
                        "DELETE /bucket/root/a",
                        "DELETE /bucket/root/b",
                        "DELETE /bucket/root/c");
    }

    @Test
    void aStoreThatRefusesAllDeletesIsAskedForDeleteObjectsAgain() throws IOException {
        answerWith(error(403, "AccessDenied"), error(403, "AccessDenied"), new Answer(200, "<DeleteResult/>"));
        assertFails(Kind.REFUSED, "Scripted", () -> store.delete(List.of("a")));
        store.delete(List.of("a"));
        assertThat(requests.get(2).line()).startsWith("POST");
    }

    @Test
    void singleDeletesGoOnAfterARefusedKey() {
        answerWith(error(501, "NotImplemented"), error(403, "AccessDenied"), DELETED);
        assertFails(Kind.REFUSED, "root/a", () -> store.delete(List.of("a", "b")));
        assertThat(requests).extracting(Request::line).endsWith("DELETE /bucket/root/b");
    }

    @Test
    void aBare404CountsAsDeletedOnlyIfAListingAgrees() throws IOException {
        Answer bare = new Answer(404, "");
        answerWith(bare, bare, bare);
        assertFails(Kind.REFUSED, "HTTP 404", () -> store.delete(List.of("a")));
        answerWith(bare, bare, page(false, "<Contents><Key>root/a</Key></Contents>"));
        assertFails(Kind.REFUSED, "HTTP 404", () -> store.delete(List.of("a")));
        answerWith(bare, bare, page(false, ""));
        store.delete(List.of("a"));
    }

    @Test
    void everyRefusalKeepsTheStoresReason() {
        String reason = "User: broker is not authorized to perform: kms:Decrypt";
        List<ThrowingCallable> calls = List.of(
                () -> store.put("key", Content.of(new byte[2 << 20])),
                () -> store.get("key", 0, 1),
                () -> store.list("", ""));
        for (ThrowingCallable call : calls) {
            answerWith(error(403, "AccessDenied", reason));
            assertThatThrownBy(call).hasMessageContaining(reason).hasMessageNotContaining("s3:GetObject");
        }
        answerWith(error(404, "NoSuchBucket", "It has moved"));
        assertFails(Kind.REFUSED, "does not exist; the store says: It has moved", () -> store.list("", ""));
    }

    @Test
    void aProxysRefusalIsKeptAsOneShortLine() {
        answerWith(new Answer(403, "<html><h1>Blocked</h1>\r\nby policy<br>" + "x".repeat(5_000)));
        assertThatThrownBy(() -> store.get("key", 0, 1))
                .hasMessageContaining("Blocked by policy")
                .message()
                .hasSizeLessThan(1_100);
    }

    @ParameterizedTest
    @CsvSource({"BUCKET_DEFAULT,,", "SSE_S3,AES256,", "SSE_KMS,aws:kms,", "SSE_KMS,aws:kms,alias/logs"})
    void uploadsAskForTheEncryption(Encryption chosen, String header, String key) throws IOException {
        encryption = chosen;
        kmsKey = key;
        open(true, page(false, ""), OK, error(403, "AccessDenied"));
        store.put("small", Content.of(new byte[1]));
        assertFails(Kind.REFUSED, "Scripted", () -> store.put("large", Content.of(new byte[PART_BYTES + 1])));
        assertThat(requests.get(1).line()).endsWith("?uploads");
        assertThat(requests).extracting(Request::headers).allSatisfy(headers -> {
            assertThat(headers.getFirst("x-amz-server-side-encryption")).isEqualTo(header);
            assertThat(headers.getFirst("x-amz-server-side-encryption-aws-kms-key-id"))
                    .isEqualTo(key);
        });
    }

    @Test
    void aPartIsRetriedAloneAndAFailedUploadIsAborted() {
        byte[] bytes = ("a".repeat(PART_BYTES) + "the last part").getBytes(UTF_8);
        answerWith(
                new Answer(
                        200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>"),
                OK,
                error(500, "InternalError"),
                error(403, "AccessDenied"),
                new Answer(204, ""));
        assertFails(Kind.REFUSED, "AccessDenied", () -> store.put("key", Content.of(bytes)));
        assertThat(requests.subList(2, 4))
                .allSatisfy(request -> assertThat(request.body()).isEqualTo("the last part"));
        assertThat(requests.get(4).line()).isEqualTo("DELETE /bucket/root/key?uploadId=u");
    }

    @Test
    void partsStayWithinTheLimitsOfS3() {
        assertThat(Upload.partBytes(100 << 20, 1)).isEqualTo(PART_BYTES);
        assertThat(Upload.partBytes(1L << 40, PART_BYTES) * 10_000).isGreaterThanOrEqualTo(1L << 40);
    }

    @Test
    void checksumsCanBeSwitchedOffForStoresThatRefuseThem() throws IOException {
        answerWith(OK);
        store.put("key", Content.of(new byte[1]));
        assertThat(headers(0)).contains("x-amz-checksum-crc32").doesNotContain("trailer");

        open(false, page(false, ""), OK, new Answer(200, "<DeleteResult/>"));
        store.put("key", Content.of(new byte[1]));
        store.delete(List.of("key"));
        assertThat(headers(0)).doesNotContain("checksum");
        assertThat(headers(1)).contains("content-md5");
    }

    private String headers(int request) {
        return requests.get(request).headers().entrySet().toString().toLowerCase(Locale.ROOT);
    }
}
