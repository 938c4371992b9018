using System.CommandLine;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft delete KEY</c>.</summary>
internal sealed class DeleteVerb : ClientVerb
{
    private readonly Argument<string> _key = new("KEY") { Description = "The key to delete" };

    private readonly Option<bool> _prefix = new("--prefix")
    {
        Description = "Delete all keys that begin with KEY: together, or in pages if they are too large for that. An "
            + "empty KEY means all keys",
    };

    public DeleteVerb()
        : base(
            "delete",
            "Delete a key. Exit code 1 if there was no such key.",
            "raft delete ana                 # prints: ana deleted",
            "raft delete orders/ --prefix    # prints: 3 keys deleted")
    {
        Add(_key);
        Add(_prefix);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        TypedText.CheckArguments(line.GetValue(_key));
        using var cluster = Cluster(line);
        if (line.GetValue(_prefix))
            return await DeletePrefix(line, cluster, cancel);
        var answer = await cluster.Write(HttpMethod.Delete, PathOf(line.GetValue(_key)!), null, null, cancel);
        if (!answer.Ok)
            return Fail(line, answer);
        var body = answer.Read(ApiJson.Bodies.DeletedBody);
        if (WantsJson(line))
            WriteJson(line, answer);
        else if (body.Deleted)
            line.InvocationConfiguration.Output.WriteLine($"{body.Key} deleted");
        else
            WriteError(line, $"There is no key '{body.Key}'.");
        return body.Deleted ? ExitCode.Done : ExitCode.NotFound;
    }

    private async Task<int> DeletePrefix(ParseResult line, ClusterClient cluster, CancellationToken cancel)
    {
        var path = $"/v1/kv?prefix={Uri.EscapeDataString(line.GetValue(_key)!)}";
        var answer = await cluster.Write(HttpMethod.Delete, path, null, null, cancel);
        if (PagedDelete.MayBeTooLarge(answer))
            answer = await new PagedDelete(cluster, path, line.InvocationConfiguration.Error).Run(cancel) ?? answer;
        if (!answer.Ok)
            return Fail(line, answer);
        var count = answer.Read(TransactionJson.Bodies.PrefixDeletedBody).Deleted;
        if (WantsJson(line))
            WriteJson(line, answer);
        else
            line.InvocationConfiguration.Output.WriteLine(count == 1 ? "1 key deleted" : $"{count} keys deleted");
        return count > 0 ? ExitCode.Done : ExitCode.NotFound;
    }
}
