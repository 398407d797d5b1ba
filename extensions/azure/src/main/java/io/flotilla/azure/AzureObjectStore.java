package io.flotilla.azure;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.rest.PagedResponse;
import com.azure.storage.blob.BlobAsyncClient;
import com.azure.storage.blob.BlobContainerAsyncClient;
import com.azure.storage.blob.models.BlobDownloadAsyncResponse;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.DeleteSnapshotsOptionType;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The blobs under one prefix of a container. It blocks on the SDK's asynchronous client, whose calls end when they time out. */
final class AzureObjectStore implements ObjectStore {
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int PARALLEL_DELETES = 8;
    private static final int MAX_REFUSED_DELETES = 16;
    private static final int SLOWEST_BYTES_PER_SECOND = 512 << 10;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (?<start>\\d+)-.+/(?<size>\\d+)");
    private static final HttpHeaderName IS_HIERARCHICAL = HttpHeaderName.fromString("x-ms-is-hns-enabled");
    private static final String NEEDS_FLAT_NAMESPACE =
            "a hierarchical namespace (Data Lake Storage) lists keys in another order; use an account without one";

    /** Three attempts, with exponential backoff and jitter. */
    private static final Retry RETRIES = Retry.backoff(2, Duration.ofMillis(200))
            .filter(failure -> failure instanceof ObjectStoreException known && known.isRetriable())
            .onRetryExhaustedThrow((retries, last) -> last.failure());

    private final BlobContainerAsyncClient client;
    private final String root;
    private final AzureErrors errors;
    private final Duration attemptTimeout;

    /** Whether an upload has shown that the account creates no directories. */
    private volatile boolean isFlat;

    /** @param attemptTimeout without the time for an object's bytes */
    AzureObjectStore(BlobContainerAsyncClient client, String root, AzureErrors errors, Duration attemptTimeout) {
        this.client = client;
        this.root = root;
        this.errors = errors;
        this.attemptTimeout = attemptTimeout;
    }

    /** Lists one key, and refuses a hierarchical namespace. */
    void probe() throws ObjectStoreException {
        objectsOf(listOnce("list objects", listing("").setMaxResultsPerPage(1), null));
        // The roles for data may not ask this. Then the first upload reveals the namespace.
        Mono<Boolean> isHierarchical = client.getAccountInfoWithResponse()
                .map(response -> Boolean.parseBoolean(response.getHeaders().getValue(IS_HIERARCHICAL)))
                .onErrorReturn(HttpResponseException.class, false);
        if (await(attempts("describe the account", 0, isHierarchical))) {
            throw new ObjectStoreException(Kind.REFUSED, "The account is unsuitable: " + NEEDS_FLAT_NAMESPACE);
        }
    }

    @Override
    public Optional<CredentialExpiry> credentialExpiry() {
        return Optional.ofNullable(errors.expiry());
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        BlockBlobSimpleUploadOptions upload;
        try {
            upload = Upload.of(content);
        } catch (IOException | NoSuchAlgorithmException e) {
            throw errors.translate("write " + key, e);
        }
        await(attempts(
                "write " + key,
                content.length(),
                blob(key).getBlockBlobAsyncClient().uploadWithResponse(upload)));
        if (!isFlat && key.contains("/")) {
            // Fails on a directory, before a broker relies on an object in an account that its next start would refuse.
            list(key.substring(0, key.indexOf('/')), "");
            isFlat = true;
        }
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        BlobRange range = new BlobRange(position, Math.max(1L, length));
        Mono<ByteBuffer> download = blob(key)
                .downloadStreamWithResponse(range, new DownloadRetryOptions().setMaxRetryRequests(0), null, false)
                .flatMap(response -> read(response, range))
                .onErrorReturn(AzureObjectStore::isPastTheEnd, ByteBuffer.allocate(0));
        ByteBuffer bytes = await(attempts("read " + key, length, download));
        return bytes.limit(Math.min(length, bytes.limit()));
    }

    /** Callers take a short result for a corrupt object, which a restore skips. So only the object's end may shorten a range. */
    private static Mono<ByteBuffer> read(BlobDownloadAsyncResponse response, BlobRange range) {
        Matcher sent = CONTENT_RANGE.matcher(
                String.valueOf(response.getDeserializedHeaders().getContentRange()));
        if (!sent.matches() || Long.parseLong(sent.group("start")) != range.getOffset()) {
            // Cancels the download of the whole object.
            return response.getValue()
                    .next()
                    .then(Mono.error(new ObjectStoreException(Kind.REFUSED, "the store ignores the range")));
        }
        int length = (int) Math.min(range.getCount(), Long.parseLong(sent.group("size")) - range.getOffset());
        return response.getValue()
                .reduce(ByteBuffer.allocate(length), ByteBuffer::put)
                .filter(bytes -> !bytes.hasRemaining())
                .switchIfEmpty(Mono.error(() -> new ObjectStoreException(Kind.UNAVAILABLE, "the response ended early")))
                .map(ByteBuffer::flip);
    }

    private static boolean isPastTheEnd(Throwable failure) {
        return failure instanceof HttpResponseException answer
                && answer.getResponse().getStatusCode() == RANGE_NOT_SATISFIABLE;
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        // Azure includes the key at which it starts, so a full page takes one more.
        ListBlobsOptions options = listing(prefix)
                .setStartFrom(after.isEmpty() ? null : root + after)
                .setMaxResultsPerPage(MAX_KEYS + 1);
        String marker = null;
        while (true) {
            PagedResponse<BlobItem> response = listOnce("list " + prefix, options, marker);
            List<Listed> objects = objectsOf(response);
            objects.removeIf(object -> object.key().equals(after));
            marker = response.getContinuationToken();
            boolean isLast = marker == null || marker.isEmpty();
            // Azure may send an empty page before more keys.
            if (isLast || !objects.isEmpty()) {
                return new Page(objects.stream().limit(MAX_KEYS).toList(), !isLast || objects.size() > MAX_KEYS)
                        .checkedToFollow(after);
            }
        }
    }

    private ListBlobsOptions listing(String prefix) {
        return new ListBlobsOptions()
                .setPrefix(root + prefix)
                .setDetails(new BlobListDetails().setRetrieveMetadata(true));
    }

    private PagedResponse<BlobItem> listOnce(String action, ListBlobsOptions options, @Nullable String marker)
            throws ObjectStoreException {
        return await(
                attempts(action, 0, client.listBlobs(options, marker).byPage().next()));
    }

    private List<Listed> objectsOf(PagedResponse<BlobItem> response) throws ObjectStoreException {
        List<Listed> objects = new ArrayList<>();
        for (BlobItem blob : response.getValue()) {
            if (blob.getMetadata() != null && blob.getMetadata().containsKey("hdi_isfolder")) {
                throw new ObjectStoreException(
                        Kind.REFUSED,
                        "The container has the directory " + blob.getName() + ": " + NEEDS_FLAT_NAMESPACE
                                + ", or delete the directory if another tool made it");
            }
            objects.add(new Listed(
                    blob.getName().substring(root.length()),
                    blob.getProperties().getContentLength(),
                    storageClassOf(blob)));
        }
        return objects;
    }

    private static StorageClass storageClassOf(BlobItem blob) {
        return switch (String.valueOf(blob.getProperties().getAccessTier())) {
            case "Cool", "Cold" -> StorageClass.COLD;
            case "Archive" -> StorageClass.ARCHIVED;
            default -> StorageClass.STANDARD;
        };
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        // A lease or a hold on one blob must not keep the others, and an immutable container must not get a request for
        // each.
        List<ObjectStoreException> failures = await(Flux.fromIterable(keys)
                .flatMap(this::failureToDelete, PARALLEL_DELETES)
                .takeUntil(ObjectStoreException::isRetriable)
                .take(MAX_REFUSED_DELETES)
                .collectList());
        if (!failures.isEmpty()) {
            throw failures.getLast();
        }
    }

    /** Azure keeps a blob unless its snapshots go too. The SDK's {@code deleteIfExists} would also accept a missing container. */
    private Mono<ObjectStoreException> failureToDelete(String key) {
        return attempts("delete " + key, 0, blob(key).deleteWithResponse(DeleteSnapshotsOptionType.INCLUDE, null))
                .then(Mono.<ObjectStoreException>empty())
                .onErrorResume(ObjectStoreException.class, Mono::just)
                .filter(failure -> failure.kind() != Kind.NOT_FOUND);
    }

    private BlobAsyncClient blob(String key) {
        return client.getBlobAsyncClient(root + key);
    }

    /** The call with a timeout and retries. It fails only with an {@link ObjectStoreException}. */
    private <T> Mono<T> attempts(String action, long bytes, Mono<T> call) {
        return call.timeout(attemptTimeout.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND))
                .onErrorMap(failure -> errors.translate(action, failure))
                .retryWhen(RETRIES);
    }

    private <T> T await(Mono<T> call) throws ObjectStoreException {
        try {
            return Objects.requireNonNull(call.block());
        } catch (RuntimeException e) {
            Throwable failure = Exceptions.unwrap(e);
            throw failure instanceof ObjectStoreException known
                    ? known
                    : errors.translate("wait for the store", failure);
        }
    }
}
