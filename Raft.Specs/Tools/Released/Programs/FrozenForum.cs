using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Released.Forum;

namespace Raft.Specs.Released;

/// <summary>
/// Writes the frozen folder of a <see cref="Forum"/> on hold. Its snapshot has a job that has failed midway and one
/// behind it, and its log the removal of the last post. Beside the data lies what the release answered when it
/// continued on a copy.
/// </summary>
internal static class FrozenForum
{
    public const string Folder = "forum", AnswersFile = "forum.txt";

    private const string JobsFile = "jobs.txt";

    public static async Task<int> Run(string frozen)
    {
        await Write(Path.Combine(frozen, Folder));
        await File.WriteAllLinesAsync(Path.Combine(frozen, AnswersFile), await Answers(frozen));
        return 0;
    }

    /// <summary>Reads a copy of the data as it is, and again after its jobs and three commands.</summary>
    public static async Task<List<string>> Answers(string frozen)
    {
        var copy = Directory.CreateTempSubdirectory("raft-forum-").FullName;
        Folders.Copy(Path.Combine(frozen, Folder), copy);
        List<string> answers = [];
        await using (var node = await OrderNode.Start<Forum>(copy))
        {
            var forum = node.Untyped.For<Forum>(Wait.Limit);
            answers.AddRange(await forum.Read(new Searches()));
            await node.Untyped.ReleaseHold(Wait.Limit);
            foreach (var id in File.ReadLines(Path.Combine(copy, JobsFile)).Select(long.Parse))
            {
                var done = await Wait.For(
                    "a job is done", () => forum.GetJob(id), job => job!.State == RaftJobState.Done);
                answers.Add($"{done!.RowsDone} rows");
            }

            answers.Add(CodeOf((await forum.TrySend(new Join(3, "ANA@example.org"))).Outcome));
            answers.Add(CodeOf((await forum.TrySend(new Publish(PostOf(1) with { Author = 3 }))).Outcome));
            answers.Add($"post {await forum.Send(new Publish(PostOf(1)))}");
            answers.AddRange(await forum.Read(new Searches()));
        }

        Directory.Delete(copy, recursive: true);
        return answers;
    }

    private static string CodeOf(CommandAnswer answer) => answer.FailureDetails?.Code ?? "accepted";

    private static async Task Write(string data)
    {
        await using var node = await OrderNode.Start<Forum>(data, OrderNode.Braked);
        var forum = node.Untyped.For<Forum>(Wait.Limit);
        await forum.Send(new Join(1, "Ana@Example.org"));
        await forum.Send(new Join(2, "Ben@Example.org"));
        foreach (var number in Enumerable.Range(1, Posts))
            await forum.Send(new Publish(PostOf(number)));
        var failed = await forum.Send(new Raise(From: 10, By: 100));
        var queued = await forum.Send(new Raise(From: 120, By: 1_000));
        await Wait.For("the first job has failed midway", () => forum.GetJob(failed.Id),
            job => job is { State: RaftJobState.Failed, RowsDone: > 0 });
        await node.TakeSnapshot();
        await node.Untyped.Hold(Wait.Limit);
        var removal = await forum.Send(new Withdraw(Posts));
        await File.WriteAllLinesAsync(Path.Combine(data, JobsFile), [$"{failed.Id}", $"{queued.Id}", $"{removal.Id}"]);
    }
}
