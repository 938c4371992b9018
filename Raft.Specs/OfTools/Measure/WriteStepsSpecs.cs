using Raft.Specs.Tools.Measure;

namespace Raft.Specs.OfTools.Measure;

/// <summary>The measured steps of <c>./raft measure steps</c> do real work.</summary>
public sealed class WriteStepsSpecs : IDisposable
{
    private readonly WriteSteps _steps = new() { Batch = 3 };

    public WriteStepsSpecs() => _steps.Prepare();

    public void Dispose() => _steps.Dispose();

    [Fact]
    public void Each_replication_commits_its_batch()
    {
        var first = _steps.Replicate();

        Assert.Equal(first + 3, _steps.Replicate());
        Assert.Equal(first + 6, _steps.Replicate());
    }
}
