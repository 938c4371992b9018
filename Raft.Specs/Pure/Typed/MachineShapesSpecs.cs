namespace Raft.Specs.Pure.Typed;

/// <summary>The stored description of a machine's types.</summary>
public sealed class MachineShapesSpecs
{
    private static readonly byte[] Stored = Invoices.Old().Versions.DescribeTypes()!;

    [Fact]
    public void It_is_small_and_fits_its_own_release()
    {
        Assert.InRange(Stored.Length, 1, 300);
        Assert.Null(Invoices.Old().Versions.ChangesSince(Stored));
    }

    [Fact]
    public void One_that_is_damaged_never_fails_a_start_and_one_that_is_cut_off_is_ignored()
    {
        var (random, edited) = (new Random(1), Invoices.EditedBoth().Versions);

        for (var round = 0; round < 500; round++)
        {
            var (damaged, at) = (Stored.ToArray(), random.Next(Stored.Length));
            damaged[at] ^= (byte)random.Next(1, 256);
            Assert.Null(Record.Exception(() => edited.ChangesSince(damaged)));
            Assert.Null(edited.ChangesSince(Stored[..at]));
        }
    }
}
