using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Raft.Host.Nodes;

/// <summary>Messages of Akka.NET that do not say what to do.</summary>
internal static partial class AkkaLines
{
    /// <summary>The end of a message about a type that cannot be loaded.</summary>
    public static string AboutOtherAssemblies => RuntimeFeature.IsDynamicCodeSupported
        ? ""
        : ". For a type of another assembly run the JIT build: the native program loads none";

    /// <summary>What is wrong, in a sentence; null if a line of Akka's log needs no other words.</summary>
    public static string? Explain(string line) =>
        Dropped().Match(line) is { Success: true } dropped
            ? $"another node calls this node {dropped.Groups["used"]}, and the configuration here says "
                + $"{dropped.Groups["own"]}: write the same address in raft.members of all nodes"
        : Skipped().Match(line) is { Success: true } skipped
            ? $"akka.extensions has \"{skipped.Groups["type"]}\", which is no extension in this program, so the node "
                + $"runs without it{AboutOtherAssemblies}"
        : null;

    // Akka.Remote drops messages to another address than the node's own, also if both are the same machine, such as
    // localhost and 127.0.0.1. Then the node never gets a message.
    [GeneratedRegex(
        @"non-local recipient .*arriving at \[\S*@(?<used>[^\]/]+)/?\] inbound addresses \[+\S*@(?<own>[^\]/,]+)")]
    private static partial Regex Dropped();

    [GeneratedRegex(@"^\[(?<type>.*)\] is not an 'ExtensionId', skipping")]
    private static partial Regex Skipped();
}
