/** The REST API and its OpenAPI description. */
@NullMarked
package dev.dispatch.center.web.api;

import org.jspecify.annotations.NullMarked;
