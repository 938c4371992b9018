using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Whether a client may do an operation on a key. These specs need no server.</summary>
public class AccessSpecs
{
    private static readonly Access Ana = new(
        "ana", [new Grant(Right.Read, "/orders/"), new Grant(Right.Write, "/orders/ana/")]);

    [Theory]
    [InlineData(Right.Read, "/orders/", true)]
    [InlineData(Right.Read, "/orders/bob/1", true)]
    [InlineData(Right.Read, "/orders", false)]
    [InlineData(Right.Read, "/Orders/1", false)]
    [InlineData(Right.Read, "/invoices/1", false)]
    [InlineData(Right.Write, "/orders/ana/1", true)]
    [InlineData(Right.Write, "/orders/bob/1", false)]
    [InlineData(Right.Write, "/orders/ana", false)]
    [InlineData(Right.Admin, "/orders/ana/1", false)]
    internal void A_right_applies_to_the_keys_with_its_prefix(Right needed, string key, bool may) =>
        Assert.Equal(may, Ana.May(needed, key));

    [Fact]
    public void The_right_to_write_includes_the_right_to_read()
    {
        var access = new Access("ana", [new Grant(Right.Write, "a/")]);

        Assert.True(access.May(Right.Read, "a/1"));
        Assert.Equal(["a/"], access.Readable(""));
    }

    [Fact]
    public void A_right_for_all_keys_applies_to_every_key()
    {
        Assert.Equal(Right.None, Ana.Everywhere);
        Assert.Equal(Right.Write, new Access("bob", [new Grant(Right.Write, "")]).Everywhere);
        Assert.True(new Access("eve", [new Grant(Right.Admin, "")]).May(Right.Write, "any"));
        Assert.False(Access.None.MaySomewhere(Right.Read));
    }

    [Theory]
    [InlineData("", new[] { "/orders/", "b/" })]
    [InlineData("/ord", new[] { "/orders/" })]
    [InlineData("/orders/", new[] { "/orders/" })]
    [InlineData("/orders/bob/", new[] { "/orders/bob/" })]
    [InlineData("c", new string[0])]
    public void A_list_has_only_the_keys_that_the_user_may_read(string prefix, string[] parts)
    {
        var access = new Access(
            "ana",
            [new Grant(Right.Read, "b/"), new Grant(Right.Write, "/orders/ana/"), new Grant(Right.Read, "/orders/")]);

        Assert.Equal(parts, access.Readable(prefix));
    }
}
