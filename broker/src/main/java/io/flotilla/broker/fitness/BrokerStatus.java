package io.flotilla.broker.fitness;

import io.flotilla.wire.message.BrokerStatusResponse;
import io.flotilla.wire.message.BrokerStatusResponse.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * What one process of a broker says of itself. Immutable.
 *
 * @param startedMs by its own wall clock; only breaks ties, so it may be wrong
 */
record BrokerStatus(long incarnation, long startedMs, Verdict verdict, List<Link> links) {
    static BrokerStatus of(BrokerStatusResponse response) {
        List<Problem> problems = new ArrayList<>();
        response.problems()
                .forEach(problem -> Reason.of(problem.reason())
                        .ifPresent(reason -> problems.add(
                                new Problem(reason, problem.directory(), problem.detail(), problem.recovering()))));
        return new BrokerStatus(response.incarnation(), response.startedMs(), new Verdict(problems), response.links());
    }

    BrokerStatusResponse.Builder toResponse() {
        return BrokerStatusResponse.builder()
                .incarnation(incarnation)
                .startedMs(startedMs)
                .links(links)
                .problems(verdict.problems().stream()
                        .map(problem -> new BrokerStatusResponse.Problem(
                                problem.reason().label(), problem.directory(), problem.detail(), problem.recovering()))
                        .toList());
    }

    Link linkTo(int broker) {
        for (Link link : links) {
            if (link.brokerId() == broker) {
                return link;
            }
        }
        return new Link(broker, false, false, 0);
    }
}
