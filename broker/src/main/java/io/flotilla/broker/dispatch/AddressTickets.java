package io.flotilla.broker.dispatch;

import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddressTicketResponse;
import io.flotilla.wire.message.SetClientAddressRequest;
import io.flotilla.wire.message.SetClientAddressResponse;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets the console's connections act from the browser's address, and as the user of its certificate. A connection asks for a ticket, and the console's broker sends the ticket
 * and the address over the link between brokers. Anyone can get a ticket, but only a broker can redeem one. Thread-safe.
 */
@NullMarked
public final class AddressTickets implements Handler<SetClientAddressRequest, SetClientAddressResponse> {
    private final int nodeId;
    private final Peers peers;
    private final RandomSource random;

    /** At most one entry for each open connection. */
    private final Map<UUID, RelayedConnection> holders = new ConcurrentHashMap<>();

    public AddressTickets(int nodeId, Peers peers, RandomSource random) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.random = random;
    }

    /** Has the broker that issued a ticket treat its connection as coming from an IP address, and from a user unless that is null. The future fails unless it does. */
    public CompletableFuture<Void> vouch(
            AddressTicketResponse ticket, String address, @Nullable String user, long timeoutMs) {
        SetClientAddressRequest request = new SetClientAddressRequest(ticket.ticket(), address, user);
        CompletableFuture<SetClientAddressResponse> answer = ticket.brokerId() == nodeId
                ? redeem(request)
                : peers.call(ticket.brokerId(), api(), (short) 0, request, timeoutMs);
        return answer.thenAccept(response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                throw new ApiException(
                        ErrorCode.of(response.errorCode()),
                        "broker " + ticket.brokerId() + " does not know the connection");
            }
        });
    }

    AddressTicketResponse issue(RelayedConnection holder) {
        UUID ticket = random.newUuid();
        holders.put(ticket, holder);
        return new AddressTicketResponse(nodeId, ticket);
    }

    void revoke(UUID ticket) {
        holders.remove(ticket);
    }

    /** Only peers reach this handler; not even a super user can. */
    @Override
    public Access<SetClientAddressRequest, SetClientAddressResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<SetClientAddressResponse> handle(RequestContext context, SetClientAddressRequest request) {
        return redeem(request);
    }

    private CompletableFuture<SetClientAddressResponse> redeem(SetClientAddressRequest request) {
        RelayedConnection holder = holders.remove(request.ticket());
        CompletableFuture<Boolean> done = holder == null
                ? CompletableFuture.completedFuture(false)
                : holder.actFrom(request.address(), request.user());
        return done.thenApply(
                set -> new SetClientAddressResponse((set ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST).code()));
    }
}
