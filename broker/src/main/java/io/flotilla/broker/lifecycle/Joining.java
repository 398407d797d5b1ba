package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;

/** What a replica is opened with. */
record Joining(JoiningTerms terms, TopicConfig config) {
    /** The same, with leave to go on without what is damaged. */
    Joining acceptingLosses() {
        return new Joining(terms.acceptingLosses(), config);
    }
}
