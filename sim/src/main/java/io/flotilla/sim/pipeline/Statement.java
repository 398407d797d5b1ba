package io.flotilla.sim.pipeline;

/** A result of the pipeline: an account's balance after a posting. */
record Statement(long balance, Posting posting) {
    static Statement in(String key) {
        return new Statement(Long.parseLong(key.substring(0, key.indexOf('<'))), Posting.in(key));
    }

    String key() {
        return balance + "<" + posting.key();
    }
}
