using System.Text;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// The same requests and commands to a node of the last release and to one of this version. An exception needs a line
/// with its reason.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SameAnswersSpecs
{
    // Method, path, body, header.
    private static readonly string[] Requests =
    [
        "PUT /v1/kv/ana 4", "GET /v1/kv/ana", "GET /v1/kv/nobody", "PUT /v1/kv/ana?ifIndex=0 5",
        "PUT /v1/kv/ana?ifIndex=99 5", "PUT /v1/kv/ana 5 If-None-Match:*", "GET /v1/kv", "GET /v1/kv?limit=x",
        "GET /v1/kv?prefix=a&limit=1", "GET /v1/kv/ana?consistency=stale", "GET /v1/kv/ana?consistency=none",
        "DELETE /v1/kv/ana", "DELETE /v1/kv/ana", "POST /v1/sessions", "PUT /v1/kv/s 1 X-Raft-Session:77",
        "GET /v1/members", "DELETE /v1/members/node-9", "POST /v1/leader/transfer {\"to\":\"node-7\"}",
        "GET /v1/log?from=1&count=3", "GET /v1/hash", "POST /v1/snapshot", "GET /v1/status", "GET /health/ready",
        "GET /v1/nothing", "PATCH /v1/kv/ana 1",
    ];

    private static readonly string[] Commands =
    [
        "set ana 4", "set ana 5 --if-index 0", "get ana", "get ana --json", "get nobody", "delete ana", "delete ana",
        "show", "status --json", "members", "top --once", "log --count 3", "hash", "snapshot", "transfer node-9",
        "remove node-9", "set", "nope", "--version",
    ];

    [Fact]
    public async Task Requests_and_commands_have_the_answers_of_the_release()
    {
        var program = await Release.Last.Program();
        var (before, now) = (await Record(program), await Record(null));

        Assert.Equal(before.Select(answer => answer.What), now.Select(answer => answer.What));
        foreach (var (old, present) in before.Zip(now))
            Assert.True(
                old.Fields.IsSubsetOf(present.Fields),
                $"{old.What}: these fields are gone: {string.Join(", ", old.Fields.Except(present.Fields))}");
    }

    [Fact]
    public async Task The_configuration_files_of_the_release_start_a_node()
    {
        var hocon = Path.Combine(Path.GetDirectoryName(await Release.Last.Program())!, "..", "hocon");
        var folder = TempFolder.Create("hocon");
        foreach (var file in (string[])["node-1.conf", "node-2.conf", "node-3.conf", "five.conf"])
        {
            await using var check = HostProcess.Start(
                "node", "--config", Path.Combine(hocon, file), "--data", folder, "--check", "--set", "raft.node=node-1",
                "--set", $"raft.host.http.port={FreePort.Next()}");
            Assert.True(await check.Exit(ProcessCluster.MaxWait) == 0, $"{file}: {check.Output}{check.Error}");
        }

        folder.Dispose();
    }

    private static async Task<List<(string What, HashSet<string> Fields)>> Record(string? program)
    {
        await using var cluster = ProcessCluster.Prepare(1);
        File.WriteAllText(
            Path.Combine(cluster.Folder, "members.conf"), $"raft.members.node-1 = \"{cluster.PeerAddressOf(1)}\"");
        cluster.StartProgram(1, program);
        await cluster.Leader();
        using var http = new HttpClient { BaseAddress = cluster.AddressOf(1) };
        var answers = new List<(string, HashSet<string>)>();
        foreach (var request in Requests)
        {
            using var answer = await http.SendAsync(Parse(request));
            answers.Add(($"{request}: {(int)answer.StatusCode}", FieldsOf(await answer.Content.ReadAsStringAsync())));
        }

        foreach (var command in Commands)
        {
            string[] arguments = command.Contains(' ') || command is "show" or "members" or "hash" or "snapshot"
                ? [.. command.Split(' '), "--nodes", cluster.Nodes, "--timeout", "30s"]
                : [command];
            await using var process = program is null
                ? HostProcess.Start(arguments)
                : HostProcess.StartVersion(program, arguments);
            answers.Add(($"raft {command}: exit {await process.Exit(ProcessCluster.MaxWait)}", []));
        }

        return answers;
    }

    private static HttpRequestMessage Parse(string request)
    {
        var parts = request.Split(' ');
        var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        if (parts.Length > 2)
            message.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(parts[2]));
        if (parts.Length > 3 && parts[3].Split(':') is [var name, var value])
            message.Headers.TryAddWithoutValidation(name, value);
        return message;
    }

    private static HashSet<string> FieldsOf(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement.ValueKind == JsonValueKind.Object
                ? [.. json.RootElement.EnumerateObject().Select(field => field.Name)]
                : [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
