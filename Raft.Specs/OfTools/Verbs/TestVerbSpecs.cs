using static Raft.Specs.OfTools.Verbs.TestVerb;

namespace Raft.Specs.OfTools.Verbs;

public sealed class TestVerbSpecs : IDisposable
{
    private readonly string _trx = Path.GetTempFileName();

    public void Dispose() => File.Delete(_trx);

    [Theory]
    [InlineData("", "--filter Run!=all&Run!=nightly&FullyQualifiedName!~Shop.BankSpecs")]
    [InlineData("--all", "")]
    [InlineData("--ci", "--filter Run!=nightly")]
    [InlineData("Story --ci", "--filter (FullyQualifiedName~Story)&Run!=nightly")]
    [InlineData("Raft.Specs/Pure/Core/", "--filter FullyQualifiedName~Raft.Specs.Pure.Core.")]
    [InlineData("Story Mutant", "--filter FullyQualifiedName~Story|FullyQualifiedName~Mutant")]
    [InlineData("Story --all --blame", "--filter FullyQualifiedName~Story --blame")]
    [InlineData("--filter Run=all", "--filter Run=all")]
    public void Without_a_name_the_quick_run_is_selected_and_with_one_every_matching_spec(string typed, string chosen)
    {
        var words = typed.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var size = words.Contains("--all") ? Size.All : words.Contains("--ci") ? Size.Ci : Size.Quick;
        var selection = Selection([.. words.Except(["--all", "--ci"])], size);

        Assert.Equal(chosen, string.Join(' ', selection));
    }

    [Fact]
    public void The_report_counts_the_outcomes_and_names_the_slowest_first()
    {
        Results(("quick", "00:00:00.1000000", "Passed"), ("slow", "00:01:02.5000000", "Failed"),
            ("left out", "00:00:00", "NotExecuted"));

        var report = TestReport.Read(_trx);

        Assert.Equal("1 passed, 1 failed, 1 skipped", report.Tally);
        Assert.Equal("  62.5 s  slow", report.Slowest().First());
        Assert.False(report.IsGood);
    }

    [Fact]
    public void The_report_sums_the_time_of_each_folder_and_class()
    {
        Results(("Raft.Specs.Pure.Log.ASpecs.One(at: 1.5)", "00:00:01", "Passed"),
            ("Raft.Specs.Pure.BSpecs.Two", "00:00:02", "Passed"), ("Shop.BankSpecs.Three", "00:00:04", "Passed"));

        Assert.Equal(
            ["4.0 s  others", "3.0 s  Pure", "4.0 s  Shop.BankSpecs", "2.0 s  Raft.Specs.Pure.BSpecs",
                "1.0 s  Raft.Specs.Pure.Log.ASpecs"],
            TestReport.Read(_trx).Times().Where(line => line[0] == ' ').Select(line => line.Trim()).Take(5));
    }

    [Fact]
    public void A_run_without_a_spec_fails()
    {
        Results();

        Assert.False(TestReport.Read(_trx).IsGood);
        Assert.False(TestReport.Read(_trx + ".gone").IsGood);
    }

    [Theory]
    [InlineData("There is no etcd in PATH.", false, "1 passed, 0 failed, 1 skipped")]
    [InlineData("There is no etcd in PATH.", true, "1 passed, 1 failed")]
    [InlineData(SpecRun.ByDesign + "it runs each night.", true, "1 passed, 0 failed, 1 skipped")]
    public void In_CI_a_skip_is_a_failure_unless_it_is_by_design(string reason, bool forbidsSkips, string tally)
    {
        File.WriteAllText(_trx, $"""
            <Results>
              <UnitTestResult testName="one" outcome="Passed" />
              <UnitTestResult testName="two" outcome="NotExecuted">
                <Output><ErrorInfo><Message>{reason}</Message></ErrorInfo></Output>
              </UnitTestResult>
            </Results>
            """);

        var report = TestReport.Read(_trx, forbidsSkips);

        Assert.Equal((tally, tally.Contains("0 failed", StringComparison.Ordinal)), (report.Tally, report.IsGood));
        Assert.EndsWith($"two: {reason}", Assert.Single(report.Skips()), StringComparison.Ordinal);
    }

    private void Results(params (string Name, string Took, string Outcome)[] results) => File.WriteAllText(
        _trx, "<TestRun xmlns=\"http://microsoft.com/schemas/VisualStudio/TeamTest/2010\"><Results>"
            + string.Concat(results.Select(one =>
                $"<UnitTestResult testName=\"{one.Name}\" duration=\"{one.Took}\" outcome=\"{one.Outcome}\" />"))
            + "</Results></TestRun>");
}
