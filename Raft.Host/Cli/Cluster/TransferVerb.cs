using System.CommandLine;
using System.Text.Json;
using Raft.AspNetCore;
using Raft.Host.Api;

namespace Raft.Host.Cli;

/// <summary><c>raft transfer [NODE]</c>.</summary>
internal sealed class TransferVerb : ClientVerb
{
    private readonly Argument<string?> _to = new("NODE")
    {
        Description = "The next leader (default: the voter with the longest log)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public TransferVerb()
        : base(
            "transfer",
            "Transfer leadership to another node. Do it before you restart the leader's server.",
            "raft transfer                   # prints: node-2 leads",
            "raft transfer node-3") => Add(_to);

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var body = JsonSerializer.SerializeToUtf8Bytes(
            new TransferBody(line.GetValue(_to)), ApiJson.Bodies.TransferBody);
        var answer = await cluster.Write(HttpMethod.Post, "/v1/leader/transfer", body, null, cancel);
        return Report(line, answer, output => output.WriteLine(
            answer.Read(ApiJson.Bodies.TransferredBody).Leader is { } leader
                ? $"{leader} leads"
                : "leadership was transferred; the next leader is not known yet"));
    }
}
