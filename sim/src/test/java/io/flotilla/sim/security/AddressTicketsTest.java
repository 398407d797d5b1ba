package io.flotilla.sim.security;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddressTicketRequest;
import io.flotilla.wire.message.AddressTicketResponse;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.SetClientAddressRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only a broker can give a client's connection another address, and only before the connection is used. */
class AddressTicketsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final AclCluster cluster = new AclCluster(Map.of());

    @Test
    void onlyABrokerRedeemsATicketAndOnlyInTime() {
        String privileged = cluster.admin.name();
        SimClient console = cluster.client(List.of(), List.of());
        AddressTicketResponse ticket = ticket(console);
        assertThat(vouch(ticket, privileged)).isTrue();
        assertThat(vouch(ticket, "10.9.9.9")).as("a second time").isFalse();
        assertThat(forwardedChange(console)).isEmpty();

        SimClient outsider = cluster.client(List.of(), List.of());
        AddressTicketResponse own = ticket(outsider);
        SetClientAddressRequest claim = new SetClientAddressRequest(own.ticket(), privileged, "admin");
        assertThat(cluster.ask(cluster.admin, claim))
                .as("the response to a client with all rights")
                .isNull();
        assertThat(forwardedChange(outsider)).containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(vouch(own, privileged)).as("after a request").isFalse();
        assertThat(cluster.ask(outsider, new AddressTicketRequest()))
                .as("a late ticket")
                .isNull();
    }

    @Test
    void aUserIsVouchedForOnlyOnAnSslListener() {
        SimClient console = cluster.client(List.of(), List.of());
        AddressTicketResponse ticket = ticket(console);

        Boolean vouched = cluster.calm.await(cluster.calm
                .broker(cluster.metadataLeader())
                .broker()
                .vouchForUser(ticket, cluster.admin.name(), "admin", 5_000)
                .handle((done, failure) -> failure == null));

        assertThat(vouched).isFalse();
        assertThat(forwardedChange(console)).containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    private AddressTicketResponse ticket(SimClient client) {
        return cluster.ask(client, new AddressTicketRequest(), AddressTicketResponse.class);
    }

    /** Tickets come from a follower, so this crosses a link between brokers. */
    private boolean vouch(AddressTicketResponse ticket, String address) {
        return cluster.calm.await(cluster.calm
                .broker(cluster.metadataLeader())
                .broker()
                .vouchForAddress(ticket, address, 5_000)
                .handle((done, failure) -> failure == null));
    }

    private Set<ErrorCode> forwardedChange(SimClient client) {
        return errors(cluster.ask(
                client, new CreateAclsRequest(List.of(AclCluster.creation(cluster.admin, EVERYTHING.get(0), true)))));
    }
}
