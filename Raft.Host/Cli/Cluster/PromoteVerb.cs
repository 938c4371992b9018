using System.CommandLine;
using System.Net;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft promote NODE</c>.</summary>
internal sealed class PromoteVerb : MembershipVerb
{
    private readonly Argument<string> _node = new("NODE") { Description = "The learner" };

    public PromoteVerb()
        : base("promote", "Make a learner a voter, as soon as it has the log.", "raft promote node-4") => Add(_node);

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var node = line.GetValue(_node)!;
        var now = await cluster.Get("/v1/members", cancel);
        if (!now.Ok)
            return Fail(line, now);
        if (now.Read(ApiJson.Bodies.MembersBody).Members.FirstOrDefault(member => member.Node == node) is { } learner)
        {
            var answer = await SetMember(cluster, learner with { Role = "voter" }, cancel);
            return Report(line, answer, output => output.WriteLine($"{node} is a voter"));
        }

        var problem = new ProblemBody("Not found", (int)HttpStatusCode.NotFound, $"{node} is not a member.");
        return Fail(line, new HttpAnswer(HttpStatusCode.NotFound, [], problem));
    }
}
