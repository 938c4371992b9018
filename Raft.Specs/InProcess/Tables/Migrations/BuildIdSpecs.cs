using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Tables.Migrations;

public sealed class BuildIdSpecs
{
    [Fact]
    public void The_build_includes_the_libraries_that_a_function_can_call() => Assert.Contains(
        typeof(Assert).Module.ModuleVersionId, BuildIds.Of([typeof(BuildIdSpecs).Assembly]));
}
