/** Code shared by the API, the page and security: URLs, views, form results, errors and the web server. */
@NullMarked
package dev.dispatch.center.web;

import org.jspecify.annotations.NullMarked;
