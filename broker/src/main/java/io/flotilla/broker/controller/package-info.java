/**
 * The controller: the state machine on the metadata leader that validates changes and turns them into metadata records.
 */
package io.flotilla.broker.controller;
