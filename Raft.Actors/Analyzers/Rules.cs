using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>The errors. docs/analyzer.md lists them too.</summary>
internal static class Rules
{
    // Each correction changes what a stored command does, and an old entry has no time of day.
    private const string InNewVersion = ". If commands are stored already, change the handler only in a new Version, "
        + "or nodes stop when they replay them";

    public static readonly DiagnosticDescriptor Clock = Rule(
        "RAFT001", "A state machine reads a clock",
        "{0} differs from node to node. Use Context.UtcNow in a command's handler, or put the time into the message");

    public static readonly DiagnosticDescriptor Chance = Rule(
        "RAFT002", "A state machine uses random numbers",
        "{0} differs from node to node. Derive the value from Context.NewGuid(), or put it into the command");

    public static readonly DiagnosticDescriptor NewGuid = Rule(
        "RAFT003", "A state machine creates a GUID",
        "{0} differs from node to node. Use Context.NewGuid() in a command's handler, or put the id into the command");

    public static readonly DiagnosticDescriptor Surroundings = Rule(
        "RAFT004", "A state machine reads its environment",
        "{0} depends on the node's environment. Send the value in a command, and keep it in State");

    public static readonly DiagnosticDescriptor InputOutput = Rule(
        "RAFT005", "A state machine does I/O",
        "{0} would do I/O on every node, and again after each restart. Emit an effect for this work");

    public static readonly DiagnosticDescriptor Asynchrony = Rule(
        "RAFT006", "A state machine is asynchronous",
        "{0} waits or continues on another thread, which a handler must not do. Emit an effect, or start a timer");

    public static readonly DiagnosticDescriptor StaticState = Rule(
        "RAFT007", "A state machine uses mutable static state",
        "{0} is static and can change, but is not replicated. Move it into State, or make it readonly and immutable");

    public static readonly DiagnosticDescriptor Discarded = Rule(
        "RAFT008", "A state machine discards a changed copy",
        "{0} returns a changed copy, which is discarded. Assign the result, as in State = State.SetItem(…)");

    public static readonly DiagnosticDescriptor TimeZone = Rule(
        "RAFT009", "A state machine takes a time as local",
        "This uses the node's time zone unless the DateTime is UTC. Start from Context.UtcNow.UtcDateTime, or write "
        + "new DateTimeOffset(time, TimeSpan.Zero)");

    public static readonly DiagnosticDescriptor Order = Rule(
        "RAFT010", "A state machine depends on the order of a hash table",
        "The order of this {0} can differ from node to node. Use RaftMap or RaftSet, or sort the items first");

    public static readonly DiagnosticDescriptor OnlyInCommands = Failure(
        "RAFT011", "Code that may only read the state acts like a command",
        "{0} throws here, because only a command's handler has a context and can change anything. Put the value into "
        + "the message, or do this in a command");

    public static readonly DiagnosticDescriptor NotInEffects = Failure(
        "RAFT012", "An effect uses the state machine",
        "{0} throws in an effect, which runs outside the state machine. Put what the effect needs into its record, and "
        + "return a command for what follows");

    public static ImmutableArray<DiagnosticDescriptor> All { get; } =
    [
        Clock, Chance, NewGuid, Surroundings, InputOutput, Asynchrony, StaticState, Discarded, TimeZone, Order,
        OnlyInCommands, NotInEffects,
    ];

    /// <summary>A rule with the advice for a successor's conversion, which has no context and no command.</summary>
    public static DiagnosticDescriptor InConversion(DiagnosticDescriptor rule) =>
        new[] { Clock, Chance, NewGuid, Surroundings, InputOutput, Asynchrony }.Contains(rule)
            ? Failure(rule.Id, $"{rule.Title}", "{0} can give each node another result of this conversion. Derive the "
                + "value from the old state, or leave it empty and set it with a command after the activation")
            : rule;

    /// <summary>A rule with the advice for the handlers of tables, or null if they may break it.</summary>
    public static DiagnosticDescriptor? InTables(DiagnosticDescriptor rule) => rule.Id switch
    {
        "RAFT005" => "{0} would block the node, and also run for a command that is not committed. Emit an effect",
        "RAFT006" => "{0} waits or continues on another thread, which a handler must not do. Emit an effect",
        "RAFT007" => "{0} can change, but is not replicated. Move it into a table, or make it readonly and immutable",
        "RAFT008" => "{0} returns a changed copy, which is discarded. Put the result into the row, and call Set",
        _ => null,
    } is { } message ? Failure(rule.Id, $"{rule.Title}", message) : null;

    private static DiagnosticDescriptor Failure(string id, string title, string message) => new(
        id, title, message, "RaftAkka", DiagnosticSeverity.Error, isEnabledByDefault: true,
        "Each kind of handler can use only a part of its state machine.",
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    private static DiagnosticDescriptor Rule(string id, string title, string message) => new(
        id, title, message + InNewVersion, "RaftAkka", DiagnosticSeverity.Error, isEnabledByDefault: true,
        "Every node runs a handler, and runs it again after a restart.",
        customTags: WellKnownDiagnosticTags.CompilationEnd);
}
