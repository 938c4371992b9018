using System.CommandLine;
using System.Text.Json;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary>
/// The common part of the verbs that change the members: they wait until the change is done, and print the result.
/// </summary>
internal abstract class MembershipVerb(string name, string description, params string[] examples)
    : ClientVerb(name, description, examples)
{
    protected override bool IsForAnyGroup => true;

    /// <summary>Adds or changes a member.</summary>
    protected static Task<HttpAnswer> SetMember(ClusterClient cluster, MemberBody member, CancellationToken cancel) =>
        Confirmed(
            cluster.Write(HttpMethod.Post, "/v1/members", BodyOf(member), null, cancel), member.Node, member.Role);

    /// <summary>Removes a member.</summary>
    protected static Task<HttpAnswer> RemoveMember(ClusterClient cluster, string node, CancellationToken cancel) =>
        Confirmed(
            cluster.Write(HttpMethod.Delete, "/v1/members/" + Uri.EscapeDataString(node), null, null, cancel), node,
            role: null);

    /// <summary>Changes the members of all shards of a set, prints one summary, and returns the exit code.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="set">The set.</param>
    /// <param name="node">The member.</param>
    /// <param name="wanted">How to add it; null to remove it.</param>
    /// <param name="cancel">Cancels the requests.</param>
    protected async Task<int> ChangeSet(
        ParseResult line, EmbeddedSet set, string node, SetMemberBody? wanted, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        if (await set.Placement(cluster, cancel) is not null)
        {
            var answer = await PlacedChange.Run(line, cluster, set, node, wanted, cancel);
            return Report(line, answer, output => output.WriteLine(answer.Read(SetJson.Bodies.SetChangeBody).Summary));
        }

        var progress = new ShardProgress(line, "worked on", set.Count);
        var (outcome, refusal) = await set.Change(cluster, node, wanted, progress.Report, cancel);
        if (refusal is not null)
            return Fail(line, refusal);
        var code = outcome.Items.Any(shard => shard.Outcome == ShardChangeBody.Failed) ? ExitCode.Unknown
            : outcome.Items.All(shard => shard.Outcome == ShardChangeBody.Skipped) ? ExitCode.NotFound
            : ExitCode.Done;
        if (code != ExitCode.Done)
            WriteError(line, outcome.Summary);
        if (WantsJson(line) || code == ExitCode.Done)
            line.InvocationConfiguration.Output.WriteLine(
                WantsJson(line) ? JsonSerializer.Serialize(outcome, SetJson.Bodies.SetChangeBody) : outcome.Summary);
        return code;
    }

    private static byte[] BodyOf(MemberBody member) =>
        JsonSerializer.SerializeToUtf8Bytes(member, ApiJson.Bodies.MemberBody);

    /// <summary>A change has succeeded only if the members in its response show it.</summary>
    private static async Task<HttpAnswer> Confirmed(Task<HttpAnswer> change, string node, string? role)
    {
        var answer = await change;
        return !answer.Ok
            || answer.Read(ApiJson.Bodies.MembersBody).Members.FirstOrDefault(one => one?.Node == node)?.Role == role
            ? answer
            : HttpAnswer.Unknown($"the response does not show the change of {node}: {HttpAnswer.Quote(answer.Body)}");
    }
}
