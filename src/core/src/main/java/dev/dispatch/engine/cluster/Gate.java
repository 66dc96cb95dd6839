package dev.dispatch.engine.cluster;

public interface Gate extends PermitSource {}
