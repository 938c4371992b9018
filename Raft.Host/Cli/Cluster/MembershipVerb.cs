using System.CommandLine;
using System.Text.Json;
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

    protected static byte[] BodyOf(MemberBody member) =>
        JsonSerializer.SerializeToUtf8Bytes(member, ApiJson.Bodies.MemberBody);

    protected static string PathOfMember(string node) => "/v1/members/" + Uri.EscapeDataString(node);

    protected async Task<int> Order(
        ParseResult line, ClusterClient cluster, HttpMethod method, string path, byte[]? body, string done,
        CancellationToken cancel) =>
        Report(line, await cluster.Write(method, path, body, null, cancel), output => output.WriteLine(done));
}
