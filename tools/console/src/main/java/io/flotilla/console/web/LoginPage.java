package io.flotilla.console.web;

/**
 * The ways to log in that the login page offers.
 *
 * @param next the page to show afterwards, as the browser named it
 * @param certificateUser the user whom the browser's certificate names; empty unless certificates log in
 */
public record LoginPage(String next, boolean password, boolean singleSignOn, String certificateUser) {
    public String singleSignOnLink() {
        return SingleSignOn.START + "?next=" + Links.encode(next);
    }
}
