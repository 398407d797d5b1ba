package io.flotilla.registry.api;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.registry.log.Follower;
import io.flotilla.registry.log.StoreThread;
import io.flotilla.registry.log.Writer;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.rules.Registration;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the routes work with: the state, the writer, and the threads on which a request may compute. Thread-safe. */
public final class Backend {

    final BrokerCore core;
    final StoreThread thread;
    final ParsedSchemas parsed;
    final Capacity capacity;
    final Executor answers;
    final ParserSlots parsers;
    private final Follower follower;
    private final Writer writer;

    /** Whether the broker knows the users, the ACLs and the topics. */
    private volatile boolean open;

    public Backend(
            BrokerCore core,
            StoreThread thread,
            Follower follower,
            Writer writer,
            ParsedSchemas parsed,
            Capacity capacity,
            Executor answers,
            int parserThreads) {
        this.core = core;
        this.thread = thread;
        this.follower = follower;
        this.writer = writer;
        this.parsed = parsed;
        this.capacity = capacity;
        this.answers = answers;
        this.parsers =
                new ParserSlots(parserThreads, threads -> core.scheduler().pool("registry-parser", threads));
    }

    /** Starts to answer; call it once the broker has loaded the cluster metadata. */
    public void open() {
        open = true;
    }

    void requireOpen() {
        if (!open) {
            throw Code.UNAVAILABLE.because("This broker is starting. Try again in a moment.");
        }
    }

    /** Runs an endpoint on a state that has every change committed before this call. */
    CompletableFuture<?> run(Call call, boolean parses, Routes.Endpoint endpoint) {
        return follower.refresh().thenCompose(state -> {
            CompletableFuture<RegistryState> turn = new CompletableFuture<>();
            CompletableFuture<?> answer = turn.thenCompose(fresh -> endpoint.answer(call, fresh));
            if (parses) {
                parsers.execute(
                        call.client(),
                        () -> turn.complete(state),
                        () -> turn.completeExceptionally(
                                Code.BUSY.because("Too many schemas wait to be parsed. Try again in a moment.")));
            } else {
                answers.execute(() -> turn.complete(state));
            }
            return answer;
        });
    }

    /** Commits a change that must not happen twice, and audits its outcome. */
    <R> CompletableFuture<R> change(Call call, Subject subject, String detail, Function<Edit, R> change) {
        return writer.submit(change, false).whenComplete((result, failure) -> audit(call, subject, detail, failure));
    }

    /** Commits a registration and audits it; empty if it must be checked again. */
    CompletableFuture<Optional<Version>> register(Call call, Subject subject, Registration registration) {
        return writer.submit(registration::apply, true).whenComplete((result, failure) -> {
            if (failure != null) {
                audit(call, subject, "register", failure);
            } else {
                result.ifPresent(version -> audit(
                        call, subject, "register version " + version.number() + " with id " + version.id(), null));
            }
        });
    }

    private void audit(Call call, Subject subject, String detail, @Nullable Throwable failure) {
        RegistryException refusal = RegistryException.in(failure);
        ErrorCode outcome = failure == null
                ? ErrorCode.NONE
                : refusal != null && refusal.code().status() < 500
                        ? ErrorCode.POLICY_VIOLATION
                        : ErrorCode.REQUEST_TIMED_OUT;
        core.audit(new AuditEvent.Changed(
                call.caller(), new Change("SUBJECT", subject.toString(), detail, outcome.code())));
    }
}
