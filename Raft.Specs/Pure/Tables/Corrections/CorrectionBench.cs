using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>Runs files of corrections against a leader. Their JSON has single quotes in place of double ones.</summary>
public abstract class CorrectionBench : TableBench
{
    /// <summary>Whether the answer to a request is lost, so that it is sent again.</summary>
    private protected Func<bool> LosesAnswer { get; set; } = () => false;

    private protected static string Row(object key, string? before, string? after, string table = "items") =>
        $"{{'table':'{table}','key':{key},'before':{before ?? "null"},'after':{after ?? "null"}}}";

    private protected static string Line(params string[] rows) => LineWith("'history':'h1',", rows);

    private protected static string LineWith(string fields, params string[] rows) =>
        $"{{{fields}'rows':[{string.Join(',', rows)}]}}";

    private protected static CorrectionFile FileOf(params string[] lines) => CorrectionFile.Read(
        new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines).Replace('\'', '"'))), new MemoryStream(),
        shards: null);

    private protected static ReadOnlyMemory<byte> OrderOf(string line) => new CorrectionOrder(
        "ana", 1, new(CorrectionMode.Apply, "ticket 7", [FileOf(line).Lines.Single().Correction])).Write();

    private protected List<CorrectionAnswer> Run(bool isDry, params string[] lines)
    {
        var file = FileOf(lines);
        var run = new CorrectionRun(file, "ticket 7", isDry, (shard, request) =>
        {
            var order = new CorrectionOrder("ana", shard, request).Write();
            while (LosesAnswer())
                Commit(order);
            return Task.FromResult(
                CorrectionAnswer.Read(Commit(order)));
        });
        return run.Check().Result is { } invalid ? [invalid] : [.. file.Lines.Select(line => run.Next(line).Result)];
    }

    /// <summary>Runs a file after its dry run, which must change nothing and foresee each answer.</summary>
    private protected List<CorrectionAnswer> Answers(params string[] lines)
    {
        var hash = Engine.StateHash;
        var foreseen = Run(isDry: true, lines);
        Assert.Equal(hash, Engine.StateHash);
        var answers = Run(isDry: false, lines);
        Assert.Equal(foreseen, answers);
        return answers;
    }

    private protected CorrectionOutcome[] Correct(params string[] lines) =>
        [.. Answers(lines).Select(answer => answer.Outcome)];

    /// <summary>Why the check refuses the last line of a file, which must then change nothing.</summary>
    private protected string Invalid(params string[] lines) => Refusal(CorrectionOutcome.Invalid, lines);

    private protected string Conflict(string line) => Refusal(CorrectionOutcome.Conflict, [line]);

    private string Refusal(CorrectionOutcome outcome, string[] lines)
    {
        var hash = Engine.StateHash;
        var answer = Assert.Single(Answers(lines));
        Assert.Equal((outcome, lines.Length, hash), (answer.Outcome, answer.Line, Engine.StateHash));
        return answer.Detail!.Replace('"', '\'');
    }
}
